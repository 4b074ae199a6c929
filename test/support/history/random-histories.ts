import * as fc from 'fast-check';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';

/**
 * Generates histories of three nodes and one client. Each node gets a random kind of order evidence (`seen`, `recv`,
 * ...).
 */
export const randomHistories = fc
  .record({
    evidence: fc.array(fc.constantFrom('seen', 'recv', 'both', 'sometimes', 'none'), { minLength: 3, maxLength: 3 }),
    steps: fc.array(fc.tuple(fc.nat(9), fc.nat(3), fc.nat(3), fc.nat(20)), { maxLength: 60, size: 'max' }),
  })
  .map(({ evidence, steps }) => build(evidence, steps));

const PARTICIPANTS = ['n1', 'n2', 'n3', 'c1'];

function build(evidence: string[], steps: [number, number, number, number][]): History {
  const events: HandWrittenEvent[] = [];
  const life = [1, 1, 1, 1];
  const seqs = [0, 0, 0, 0];
  const delivered: { msgId: number; from: number }[][] = [[], [], [], []];
  const sent: { from: number; fromLife: number; fromSeq: number; to: number; msgId: number }[] = [];
  for (const [action, actor, other, choice] of steps) {
    const mode = actor === 3 ? 'none' : evidence[actor]!;
    const reportsSeen = mode === 'seen' || mode === 'both' || (mode === 'sometimes' && choice % 2 === 0);
    // Sometimes `seen` exceeds the number of deliveries.
    const base = {
      node: PARTICIPANTS[actor]!,
      life: life[actor]!,
      ...(reportsSeen ? { seen: choice % (delivered[actor]!.length + 2) } : {}),
    };
    if (action < 3) {
      const request = delivered[actor]![choice % Math.max(1, delivered[actor]!.length)];
      const fromSeq = ++seqs[actor]!;
      const inReplyTo = action === 0 && request !== undefined ? request.msgId : undefined;
      const to = inReplyTo === undefined ? other : request!.from;
      events.push({
        ...base,
        v: 'relay',
        k: 'send',
        to: PARTICIPANTS[to]!,
        type: 'M',
        msgId: fromSeq,
        inReplyTo,
        seq: fromSeq,
      });
      sent.push({ from: actor, fromLife: life[actor]!, fromSeq, to, msgId: fromSeq });
    } else if (action < 7 && sent.length > 0) {
      // Deliver any sent message, in any order and possibly more than once.
      const { from, fromLife, fromSeq, to, msgId } = sent[choice % sent.length]!;
      events.push({
        v: 'relay',
        k: 'deliver',
        node: PARTICIPANTS[to]!,
        life: life[to]!,
        from: PARTICIPANTS[from]!,
        fromLife,
        fromSeq,
      });
      delivered[to]!.push({ msgId, from });
    } else if (action === 7 && (mode === 'recv' || mode === 'both') && delivered[actor]!.length > 0) {
      seqs[actor]!++;
      events.push({ ...base, v: 'node', k: 'recv', delivery: 1 + (choice % delivered[actor]!.length) });
    } else if (action === 8 && actor !== 3) {
      seqs[actor]!++;
      events.push({ ...base, v: 'node', k: 'enter' });
    } else if (action === 9 && choice < 9) {
      life[actor]!++;
      seqs[actor] = 0;
      delivered[actor] = [];
    }
  }
  return historyFromEvents({ nodes: ['n1', 'n2', 'n3'], clients: ['c1'] }, events);
}
