import { type DurationDistribution, sampleDuration } from '../../hosts/node-api/duration.js';
import { keyedRandom } from '../../hosts/node-api/random.js';
import type { MessageOutcome } from './message-outcome.js';

/** A scenario's `network` section: how the channels between nodes behave when no fault is active. */
export interface BaselineNetwork {
  delay: DurationDistribution;
  order: 'fifo' | 'any';
  /** The probability that a message is lost. */
  loss: number;
  /** The probability that a message is duplicated. */
  duplicate: number;
  /** While this returns true, no message is lost or duplicated. */
  isSpared?(): boolean;
}

/** Adds a channel's baseline delay, reordering, loss and duplication to the outcome of its `nth` message. */
export type ChannelConditions = (outcome: MessageOutcome, nth: number) => void;

/** Returns the conditions on the channel between two nodes, or undefined if the network is ideal. */
export function createChannelConditions(
  { delay, order, loss, duplicate, isSpared }: BaselineNetwork,
  seed: number,
  from: string,
  to: string,
): ChannelConditions | undefined {
  if ('constant' in delay && delay.constant === 0 && order === 'fifo' && loss === 0 && duplicate === 0)
    return undefined;
  const randomFor = (purpose: string) => keyedRandom(seed, `network ${purpose}`, `${from}->${to}`);
  const delayRandom = randomFor('delay');
  const lossRandom = randomFor('loss');
  const duplicateRandom = randomFor('duplicate');
  return (outcome, nth) => {
    outcome.delay += sampleDuration(delay, () => delayRandom(nth));
    if (order === 'any') outcome.overtake = true;
    if (isSpared?.()) return;
    if (loss > 0 && lossRandom(nth) < loss) outcome.dropped ??= 'loss';
    if (duplicate > 0 && duplicateRandom(nth) < duplicate) outcome.copies++;
  };
}
