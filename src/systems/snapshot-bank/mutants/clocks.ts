import type { MutantDefinition } from '../../mutant.js';

/** What goes wrong with vector clocks. */
export const SNAPSHOT_CLOCK_MUTANTS: Record<string, MutantDefinition> = {
  'merge-omitted': {
    bug: 'the vector clock of a message is not merged into the own one',
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
        for (const [other, count] of Object.entries(parseTimestamp(body.vclock))) {
      -   clock[other] = Math.max(clock[other] ?? 0, count);`,
    kills: ['vector-clock/too-little'],
  },
  'merge-overwrites': {
    bug: 'the vector clock of a message overwrites what the node knew, instead of the greater of both',
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
      - clock[other] = Math.max(clock[other] ?? 0, count);
      + clock[other] = count;`,
    kills: ['vector-clock/own'],
  },
  'own-component-stays': {
    bug: 'the own component of the vector clock does not move from one event to the next',
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
      - clock[node.id]! += 1;
      + clock[node.id] = 1;`,
    kills: ['vector-clock/own'],
  },
  'clock-left-out': {
    bug: 'a token goes out without the vector clock',
    diff: `
      src/systems/snapshot-bank/node.ts
      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + for (const peer of to) {
      +   clock.tick();
      +   node.send(peer, { type: 'SnapshotToken', snapshot });
      + }`,
    kills: ['vector-clock/missing'],
  },
  'clock-as-list': {
    bug: 'the vector clock is sent as a list, and every node counts its places by itself',
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
      - return { ...clock };
      + return Object.values(clock) as unknown as VectorTimestamp;`,
    kills: ['protocol/malformed', 'vector-clock/malformed'],
  },
  'only-sender-merged': {
    bug: 'of the vector clock of a message only the component of its sender is merged',
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
      - merge({ body }) {
      + hear({ src, body }) {

      - clock[other] = Math.max(clock[other] ?? 0, count);
      + if (other === src) clock[other] = Math.max(clock[other] ?? 0, count);`,
    kills: ['vector-clock/too-little'],
  },
  'wrong-component': {
    bug: "a node counts its events in another one's component: an index is off by one",
    diff: `
      src/systems/snapshot-bank/vector-clock.ts
      - clock[node.id]! += 1;
      + const next = node.peers[0] ?? node.id;
      + clock[next] = (clock[next] ?? 0) + 1;`,
    kills: ['vector-clock/own', 'vector-clock/too-much'],
  },
};
