import type { MutantDefinition } from '../../../system/mutant.js';

/** Mutants with bugs in their vector clocks. */
export const SNAPSHOT_CLOCK_MUTANTS: Record<string, MutantDefinition> = {
  'merge-omitted': {
    bug: "the vector clock of a message is not merged into the node's clock",
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
        for (const [other, count] of Object.entries(parseTimestamp(body.vclock))) {
      -   clock[other] = Math.max(clock[other] ?? 0, count);`,
    kills: ['vector-clock/too-little'],
  },
  'merge-overwrites': {
    bug: "the vector clock of a message overwrites the node's entries instead of being merged by maximum",
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
      - clock[other] = Math.max(clock[other] ?? 0, count);
      + clock[other] = count;`,
    kills: ['vector-clock/own'],
  },
  'own-component-stays': {
    bug: 'a node never increments its own vector clock entry',
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
      - clock[node.id]! += 1;
      + clock[node.id] = 1;`,
    kills: ['vector-clock/own'],
  },
  'clock-left-out': {
    bug: 'markers are sent without a vector clock',
    diff: `
      src/banks/snapshot-bank/node.ts
      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + for (const peer of to) {
      +   clock.tick();
      +   node.send(peer, { type: 'SnapshotToken', snapshot });
      + }`,
    kills: ['vector-clock/missing'],
  },
  'clock-as-list': {
    bug: 'the vector clock is sent as a list, and each node orders the entries differently',
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
      - return { ...clock };
      + return Object.values(clock) as unknown as VectorTimestamp;`,
    kills: ['protocol/malformed', 'vector-clock/malformed'],
  },
  'only-sender-merged': {
    bug: "only the sender's entry of a message's vector clock is merged",
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
      - merge({ body }) {
      + merge({ src, body }) {

      - clock[other] = Math.max(clock[other] ?? 0, count);
      + if (other === src) clock[other] = Math.max(clock[other] ?? 0, count);`,
    kills: ['vector-clock/too-little'],
  },
  'wrong-component': {
    bug: "an off-by-one error makes a node increment another node's vector clock entry",
    diff: `
      src/banks/snapshot-bank/vector-clock.ts
      - clock[node.id]! += 1;
      + const next = node.peers[0] ?? node.id;
      + clock[next] = (clock[next] ?? 0) + 1;`,
    kills: ['vector-clock/own', 'vector-clock/too-much'],
  },
};
