import { findLateSeen } from '../../../src/history/late-seen.js';
import { step } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { allEvidenceOf, type ProtocolState } from './state.js';

const lateSeenOf = oncePerHistory(findLateSeen);

/** If a message is delivered more than once, a reply is taken to refer to the first copy. */
export function countDelivery({ history, deliveries, firstDelivery }: ProtocolState, row: number): void {
  const { process, ref } = history;
  const message = ref[row];
  deliveries[process[row]]++;
  if (message >= 0 && (firstDelivery[message] === 0 || process[firstDelivery[message]] !== process[row]))
    firstDelivery[message] = row;
}

/** A node that replies to a message has consumed it, so its Ts-Seen must cover that delivery. `init` is exempt. */
export function checkSeenCoversRequest(state: ProtocolState, row: number, request: number, node: string): void {
  const { history, firstDelivery, hasOwnOrder } = state;
  const process = history.process[row];
  const consumed = history.seen[row];
  const number = history.seq[firstDelivery[request]];
  if (consumed < 0 || consumed >= number || hasOwnOrder[process] === 1) return;
  if (history.process[firstDelivery[request]] !== process) return;
  if (consumed === number - 1 && lateSeenOf(history)[process] === 1) return;
  const summary = `${node} replied to delivery ${number}, but its count of consumed messages (Ts-Seen) was only ${consumed}.`;
  state.violation(
    'impossible-seen',
    summary,
    step(`${nodeAt(history, request)} sends the request`, request),
    step(`${node} replies with Ts-Seen ${consumed}`, row),
  );
}

/** Checks the Ts-Seq and Ts-Seen headers against the recorder's own counts. */
export function checkOrderHeaders(state: ProtocolState, row: number, node: string): void {
  const { history, violation, deliveries, seen, ahead } = state;
  const process = history.process[row];
  const consumed = history.seen[row];
  const isTooFar = consumed > deliveries[process];
  if (isTooFar || (consumed >= 0 && consumed < seen[process])) {
    const detail = isTooFar
      ? `its number of deliveries was only ${deliveries[process]}`
      : `it had already reported ${seen[process]}`;
    const summary = `${node} reported a count of ${consumed} consumed messages (Ts-Seen), but ${detail}.`;
    violation('impossible-seen', summary, step(`${node} publishes with Ts-Seen ${consumed}`, row));
  } else if (consumed >= 0) seen[process] = consumed;

  const claimed = history.claimedSeq[row];
  const lost = claimed < 0 ? 0 : claimed - history.seq[row] - ahead[process];
  if (lost === 0) return;
  const why = `a publication of ${node} was lost before event ${row}`;
  if (lost > 0) state.defects.getOrInsertComputed('lost', () => ({ why, ...allEvidenceOf(state) }));
  const cause =
    lost > 0
      ? `${lost === 1 ? 'One publication was' : `${lost} publications were`} lost.`
      : 'Sequence numbers must increase.';
  const summary = `${node} published with sequence number (Ts-Seq) ${claimed}, but ${claimed - lost} was expected. ${cause}`;
  violation('sequence-gap', summary, step(`${node} publishes with Ts-Seq ${claimed}`, row));
  ahead[process] += lost;
}
