import type { MutantDefinition } from '../../../system/mutant.js';

/** Mutants with bugs in recording or returning snapshots. Most were seen in real implementations of the protocol. */
export const SNAPSHOT_RECORDING_MUTANTS: Record<string, MutantDefinition> = {
  'last-snapshot-kept': {
    bug: "channel recordings are not cleared between snapshots, so they include the previous snapshot's contents",
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'all incoming channels share one recording instead of having one each',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'markers are sent first, and the state is recorded some time later',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
        balance(): number;
      + later(action: () => void): void;

      - ports.record('record', { snapshot, balance: recording.balance });
      - ports.sendMarkers(members, snapshot);
      + ports.sendMarkers(members, snapshot);
      + ports.later(() => {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      + });

      src/banks/snapshot-bank/node.ts
        balance: () => balance,
      + later: (action) => void node.after(50, action),`,
    kills: ['snapshot-consistency/first-marker', 'snapshot-consistency/initiator', 'snapshot-consistency/marker'],
  },
  'recorded-after-next-message': {
    bug: 'the state is recorded only after the message that follows the marker has been processed',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'a node records its state but keeps sending money before it sends its markers',
    diff: `
      src/banks/snapshot-bank/node.ts
      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + node.after(50, () => {
      +   for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + });`,
    kills: ['snapshot-consistency/cut', 'snapshot-consistency/marker'],
  },
  'recording-not-stopped': {
    bug: 'a marker does not stop the recording of its channel; all channels are recorded until the last marker arrives',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'the first marker stops the recording of all channels',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - if (recording.open.includes(from)) close(recording, from);
      + for (const each of recording.open) close(recording, each);`,
    kills: ['snapshot-consistency/closing'],
  },
  'first-channel-left-open': {
    bug: 'the channel of the first marker is recorded too, so money sent after the cut is counted',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'the first marker does not close its own channel, so that channel is recorded forever',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - const recording = recordings.get(snapshot) ?? start(snapshot, false);
      + const recording = recordings.get(snapshot);
      + if (recording === undefined) return void start(snapshot, false);`,
    kills: ['snapshot-consistency/complete'],
  },
  'early-money-counted': {
    bug: 'transfers consumed before the state was recorded are counted as channel contents',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: 'only balances are recorded, so money in flight is missing from the snapshot',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - channel.amount += amount;
      - channel.transfers.push(tx);`,
    kills: ['snapshot-consistency/channel'],
  },
  'empty-channels-omitted': {
    bug: 'empty channels are omitted from the reply to collect',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
        const channels = [...recording.channels].map(([from, { amount }]) => ({ from, amount }));
      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + const nonEmpty = channels.filter(({ amount }) => amount > 0);
      + return { snapshot: recording.snapshot, balance: recording.balance, channels: nonEmpty };`,
    kills: ['snapshot-consistency/told'],
  },
  'first-snapshot-for-ever': {
    bug: "collect returns the first snapshot's data for every snapshot, because the reply is cached and never refreshed",
    diff: `
      src/banks/snapshot-bank/snapshots.ts
        let lastComplete: Recording | undefined;
      + let kept: Omit<LocalSnapshot, 'snapshot'> | undefined;

      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + kept ??= { balance: recording.balance, channels };
      + return { snapshot: recording.snapshot, ...kept };`,
    kills: ['snapshot-consistency/told'],
  },
  'old-snapshot-told': {
    bug: 'collect without a name returns the first complete snapshot instead of the latest',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - lastComplete = recording;
      + lastComplete ??= recording;`,
    kills: ['snapshot-consistency/told'],
  },
  'never-ready-to-tell': {
    bug: 'collect always returns "temporarily unavailable", because closed channels are counted as open',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - if (recording === undefined || recording.open.length > 0) return undefined;
      + if (recording === undefined || recording.channels.size > 0) return undefined;`,
    kills: ['snapshot-consistency/told'],
  },
  'snapshot-unasked': {
    bug: 'a node takes a snapshot at startup, before any request, and returns it for the first request',
    diff: `
      src/banks/snapshot-bank/node.ts
        record('join', { account: node.id, version, balance });
      + snapshots.begin('s1');`,
    kills: ['snapshot-consistency/initiation'],
  },
  'live-state-told': {
    bug: 'collect returns the current balance instead of the recorded one',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - return { snapshot: recording.snapshot, balance: recording.balance, channels };
      + return { snapshot: recording.snapshot, balance: ports.balance(), channels };`,
    kills: ['snapshot-consistency/told'],
  },
  'constant-state': {
    bug: 'a node records its initial balance instead of its current one',
    diff: `
      src/banks/snapshot-bank/node.ts
      - balance: () => balance,
      + balance: () => config.balances[node.id]!,`,
    kills: ['snapshot-consistency/state'],
  },
  'late-nodes-forgotten': {
    bug: 'a node sends markers only to the nodes that it knew when it joined',
    diff: `
      src/banks/snapshot-bank/node.ts
        let members = node.peers.filter((peer) => !lateNodes.has(peer));
      + let atJoining = members;

        isMember = true;
      + atJoining = members;

      - for (const peer of to) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));
      + for (const peer of atJoining) node.send(peer, stamped({ type: 'SnapshotToken', snapshot }));`,
    kills: ['snapshot-consistency/marker'],
  },
  'last-node-forgotten': {
    bug: 'an off-by-one error skips the last node when markers are sent',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - ports.sendMarkers(members, snapshot);
      + ports.sendMarkers(members.slice(0, -1), snapshot);`,
    kills: ['snapshot-consistency/marker'],
  },
  'own-token-records-again': {
    bug: 'the node that started a snapshot records its state again when it receives a marker',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
        const recording = recordings.get(snapshot) ?? start(snapshot, false);
      + if (recording.isInitiator) {
      +   recording.balance = ports.balance();
      +   ports.record('record', { snapshot, balance: recording.balance });
      + }`,
    kills: ['snapshot-consistency/once'],
  },
  'every-token-records-again': {
    bug: 'a node records its state on every marker instead of only on the first',
    diff: `
      src/banks/snapshot-bank/snapshots.ts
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
    bug: "a node supports only one snapshot at a time, and attributes every marker to it regardless of the marker's name",
    diff: `
      src/banks/snapshot-bank/snapshots.ts
      - onMarker(snapshot, from) {
      + onMarker(named, from) {
      +   const snapshot = inProgress.at(-1)?.snapshot ?? named;`,
    kills: ['snapshot-consistency/closing'],
  },
};
