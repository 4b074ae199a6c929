import { ADAPTER_NAME } from '../../../history/event.js';
import type { LostReply } from '../../../history/lost-replies.js';
import type { StreamNetwork } from '../../simulators/network/stream-network.js';
import { ALL_CLIENTS, type MemberReplyLoss } from '../faults/lose-reply.js';

/** Performs `lose-reply` and `lose-request` on members. Each member counts its own replies, or the requests to it. */
export interface ReplyLosses {
  begin(member: string, options: MemberReplyLoss): void;
  end(member: string, options: MemberReplyLoss): void;
  /** Returns how many replies the faults with these options have lost since the start of the run. */
  count(member: string, options: MemberReplyLoss): number;
}

/**
 * The clients share their machine, and often their connections, with readiness probes and queries for the leader. So no message
 * from or to that machine is lost while `isAdapterCalled`.
 */
export function createReplyLosses(
  network: Pick<StreamNetwork, 'loseReplies'>,
  isAdapterCalled: () => boolean,
  record: (reply: LostReply) => void,
): ReplyLosses {
  const states = new Map<string, { hits: number; ends: (() => void)[] }>();
  const stateOf = (member: string, options: MemberReplyLoss) =>
    states.getOrInsertComputed(JSON.stringify([member, options]), () => ({ hits: 0, ends: [] }));
  return {
    begin(member, options) {
      const state = stateOf(member, options);
      const { to, from, ...choice } = options;
      const end = network.loseReplies(member, {
        ...choice,
        peers: (to ?? from)?.map((name) => (name === ALL_CLIENTS ? ADAPTER_NAME : name)),
        spares: (peer) => peer === ADAPTER_NAME && isAdapterCalled(),
        matches: 0,
        onLoss(reply) {
          state.hits++;
          record(reply);
        },
      });
      state.ends.push(end);
    },
    end: (member, options) => stateOf(member, options).ends.shift()?.(),
    count: (member, options) => stateOf(member, options).hits,
  };
}
