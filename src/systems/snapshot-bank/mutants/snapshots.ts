import type { MutantDefinition } from '../../mutant.js';

/** What goes wrong when a snapshot is taken or told: most of these were seen in real implementations of the protocol. */
export const SNAPSHOT_RECORDING_MUTANTS: Record<string, MutantDefinition> = {
  'last-snapshot-kept': {
    bug: 'what was recorded is not cleared between snapshots: channels still hold what they held in the last one',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - channels: new Map(members.map((from) => [from, { amount: 0, transfers: [] }])),
      + channels: new Map(
      +   members.map((from) => {
      +     const before = structuredClone(lastComplete?.channels.get(from));
      +     return [from, before ?? { amount: 0, transfers: [] }];
      +   }),
      + ),`,
    kills: ['snapshot-consistency/channel'],
  },
  'channels-summed': {
    bug: 'there is one record for all channels together instead of one for each',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - if (!open.includes(from)) continue;
      - const channel = channels.get(from)!;
      - channel.amount += amount;
      - channel.transfers.push(tx);
      + for (const each of open) {
      +   const channel = channels.get(each)!;
      +   channel.amount += amount;
      +   channel.transfers.push(tx);
      + }`,
    kills: ['snapshot-consistency/channel'],
  },
  'recorded-late': {
    bug: 'tokens leave first, and the state is recorded when there is time for it',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        balance(): number;
      + later(action: () => void): void;

      - ports.record('record', { snapshot, balance: recording.balance });
      - ports.sendMarkers(members, snapshot);
      + ports.sendMarkers(members, snapshot);
      + ports.schedule(() => {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      + });

      src/systems/snapshot-bank/node.ts
        balance: () => balance,
      + schedule: (action) => void node.after(50, action),`,
    kills: ['snapshot-consistency/first-marker', 'snapshot-consistency/initiator', 'snapshot-consistency/marker'],
  },
  'recorded-after-next-message': {
    bug: 'the state is recorded when the message behind the token has been dealt with',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        let lastComplete: Recording | undefined;
      + let afterNext: (() => void)[] = [];

      - ports.record('record', { snapshot, balance: recording.balance });
      - ports.sendMarkers(members, snapshot);
      + const record = () => {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      +   ports.sendMarkers(members, snapshot);
      + };
      + if (isInitiator) record();
      + else afterNext.push(record);

        onMarker(snapshot, from) {
      +   const due = afterNext;
      +   afterNext = [];
          const recording = recordings.get(snapshot) ?? start(snapshot, false);
          if (recording.open.includes(from)) close(recording, from);
      +   for (const record of due) record();

          channel.transfers.push(tx);
        }
      + for (const record of afterNext) record();
      + afterNext = [];`,
    kills: ['snapshot-consistency/channel', 'snapshot-consistency/first-marker'],
  },
  'token-late': {
    bug: 'the node records its state and goes on sending money before it sends the tokens',
    diff: `
      src/systems/snapshot-bank/node.ts
      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + node.after(50, () => {
      +   for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + });`,
    kills: ['snapshot-consistency/cut', 'snapshot-consistency/marker'],
  },
  'recording-not-stopped': {
    bug: "a channel's token does not end its recording: all go on until the last token has come",
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        open: string[];
      + awaited: number;

        open: [...members],
      + awaited: members.length,

      - if (recording.open.includes(from)) close(recording, from);
      + recording.awaited -= 1;
      + if (recording.awaited === 0) for (const each of recording.open) close(recording, each);`,
    kills: ['snapshot-consistency/channel'],
  },
  'recording-stopped-early': {
    bug: 'the first token ends the recording of all channels',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - if (recording.open.includes(from)) close(recording, from);
      + for (const each of recording.open) close(recording, each);`,
    kills: ['snapshot-consistency/closing'],
  },
  'first-channel-left-open': {
    bug: 'the channel by which the first token came is recorded too: money that was sent after the cut is counted',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        open: string[];
      + awaited: number;

        open: [...members],
      + awaited: members.length,

      - const recording = recordings.get(snapshot) ?? start(snapshot, false);
      - if (recording.open.includes(from)) close(recording, from);
      + const known = recordings.get(snapshot);
      + const recording = known ?? start(snapshot, false);
      + recording.awaited -= 1;
      + if (recording.awaited === 0) for (const each of recording.open) close(recording, each);
      + else if (known !== undefined) close(recording, from);`,
    kills: ['snapshot-consistency/channel'],
  },
  'first-channel-never-closed': {
    bug: 'the channel by which the first token came is recorded for ever: its token is not taken for the end of it',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - const recording = recordings.get(snapshot) ?? start(snapshot, false);
      + const recording = recordings.get(snapshot);
      + if (recording === undefined) return void start(snapshot, false);`,
    kills: ['snapshot-consistency/complete'],
  },
  'early-money-counted': {
    bug: 'messages taken in before the state was recorded count as contents of their channels',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        let lastComplete: Recording | undefined;
      + let before = new Map<string, Channel>();

      - channels: new Map(members.map((from) => [from, { amount: 0, transfers: [] }])),
      + channels: new Map(members.map((from) => [from, before.get(from) ?? { amount: 0, transfers: [] }])),

        inProgress.push(recording);
      + before = new Map();

        onTransfer(from, amount, tx) {
      +   const early = before.get(from) ?? { amount: 0, transfers: [] };
      +   before.set(from, { amount: early.amount + amount, transfers: [...early.transfers, tx] });`,
    kills: ['snapshot-consistency/channel'],
  },
  'channels-not-recorded': {
    bug: 'only balances are recorded: money on its way is in no snapshot',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - channel.amount += amount;
      - channel.transfers.push(tx);`,
    kills: ['snapshot-consistency/channel'],
  },
  'empty-channels-omitted': {
    bug: 'channels in which nothing was are left out of the answer to the observer',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        const channels = [...recording.channels].map(([from, { amount }]) => ({ from, amount }));
      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + const told = channels.filter(({ amount }) => amount > 0);
      + return { snapshot: recording.snapshot, balance: recording.balance, channels: told };`,
    kills: ['snapshot-consistency/told'],
  },
  'first-snapshot-for-ever': {
    bug: 'whatever snapshot the observer asks for, it is told the first one: an answer is kept and never renewed',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        let lastComplete: Recording | undefined;
      + let kept: Omit<LocalSnapshot, 'snapshot'> | undefined;

      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + kept ??= { balance: recording.balance, channels };
      + return { snapshot: recording.snapshot, ...kept };`,
    kills: ['snapshot-consistency/told'],
  },
  'old-snapshot-told': {
    bug: 'an observer that names no snapshot is told the first one that was complete, however many came after it',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - lastComplete = recording;
      + lastComplete ??= recording;`,
    kills: ['snapshot-consistency/told'],
  },
  'never-ready-to-tell': {
    bug: 'the observer is told to come back later for ever: channels count as open although their recording is over',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - if (recording === undefined || recording.open.length > 0) return undefined;
      + if (recording === undefined || recording.channels.size > 0) return undefined;`,
    kills: ['snapshot-consistency/told'],
  },
  'snapshot-unasked': {
    bug: 'the first snapshot is taken when the node comes up, before anybody asks for it, and answers the first request',
    diff: `
      src/systems/snapshot-bank/node.ts
        record('join', { account: node.id, version, balance });
      + snapshots.begin('s1');`,
    kills: ['snapshot-consistency/initiation'],
  },
  'live-state-told': {
    bug: 'the observer is told the balance of the moment instead of the recorded one',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + return { snapshot: recording.snapshot, balance: ports.balance(), channels };`,
    kills: ['snapshot-consistency/told'],
  },
  'constant-state': {
    bug: 'what is recorded as the state is what the account held at the start',
    diff: `
      src/systems/snapshot-bank/node.ts
      - balance: () => balance,
      + balance: () => config.balances[node.id]!,`,
    kills: ['snapshot-consistency/state'],
  },
  'late-nodes-forgotten': {
    bug: 'tokens go only to those whom the node knew when it was created',
    diff: `
      src/systems/snapshot-bank/node.ts
        let members = node.peers.filter((peer) => !lateNodes.has(peer));
      + let atJoining = members;

        isMember = true;
      + atJoining = members;

      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + for (const peer of atJoining) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));`,
    kills: ['snapshot-consistency/marker'],
  },
  'last-node-forgotten': {
    bug: 'tokens go to all but the last: a loop ends one short',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - ports.sendMarkers(members, snapshot);
      + ports.sendMarkers(members.slice(0, -1), snapshot);`,
    kills: ['snapshot-consistency/marker'],
  },
  'own-token-records-again': {
    bug: 'the node that began a snapshot records its state again when a token comes back to it',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
        const recording = recordings.get(snapshot) ?? start(snapshot, false);
      + if (recording.isInitiator) {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      + }`,
    kills: ['snapshot-consistency/once'],
  },
  'every-token-records-again': {
    bug: 'every token records the state again, not only the first',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - const recording = recordings.get(snapshot) ?? start(snapshot, false);
      + const known = recordings.get(snapshot);
      + const recording = known ?? start(snapshot, false);
      + if (known !== undefined) {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      + }`,
    kills: ['snapshot-consistency/once'],
  },
  'snapshots-mixed': {
    bug: 'there can be one snapshot at a time: a token counts for the one that is under way, whatever it names',
    diff: `
      src/systems/snapshot-bank/snapshots.ts
      - onMarker(snapshot, from) {
      + onMarker(named, from) {
      +   const snapshot = inProgress.branchVectors(-1)?.snapshot ?? named;`,
    kills: ['snapshot-consistency/closing'],
  },
};
