/** A node's part of all snapshots. */
export interface SnapshotRecorder {
  /** Begins one here; false: its name is taken. */
  begin(snapshot: string): boolean;
  onMarker(snapshot: string, from: string): void;
  /** A transfer has been consumed. */
  onTransfer(from: string, amount: number, tx: string): void;
  /** The own part of the snapshot; without a name, of the last that is complete here. Undefined: not complete. */
  localSnapshot(snapshot?: string): LocalSnapshot | undefined;
}

export interface LocalSnapshot {
  snapshot: string;
  balance: number;
  channels: { from: string; amount: number }[];
}

/** What a snapshot needs of its node. */
export interface SnapshotPorts {
  balance(): number;
  /** All other nodes that take part. */
  members(): readonly string[];
  record(kind: string, fields: Record<string, unknown>): void;
  sendMarkers(to: readonly string[], snapshot: string): void;
}

/** What was on its way in a channel: the sum, and the transfers in the order of their arrival. */
interface Channel {
  amount: number;
  transfers: string[];
}

interface Recording {
  snapshot: string;
  /** A client has asked this node for it. */
  isInitiator: boolean;
  balance: number;
  channels: Map<string, Channel>;
  /** Channels that are still being recorded. */
  open: string[];
}

/**
 * K. M. Chandy and L. Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems" (1985), over
 * channels that keep order and lose nothing. Several snapshots may be under way at once: each has a name, which its
 * markers carry, and a state of its own.
 */
export function createSnapshotRecorder(ports: SnapshotPorts): SnapshotRecorder {
  const recordings = new Map<string, Recording>();
  /** Those that are not complete here, the oldest first. */
  let inProgress: Recording[] = [];
  let lastComplete: Recording | undefined;

  /** Records the own state, sends a marker by each channel, and begins to record what comes by the others. */
  function start(snapshot: string, isInitiator: boolean): Recording {
    const members = ports.members();
    const recording: Recording = {
      snapshot,
      isInitiator,
      balance: ports.balance(),
      channels: new Map(members.map((from) => [from, { amount: 0, transfers: [] }])),
      open: [...members],
    };
    recordings.set(snapshot, recording);
    inProgress.push(recording);
    ports.record('record', { snapshot, balance: recording.balance });
    ports.sendMarkers(members, snapshot);
    if (members.length === 0) complete(recording);
    return recording;
  }

  /** What came by a channel between the own state and the channel's marker was on its way when the snapshot was taken. */
  function close(recording: Recording, from: string): void {
    recording.open = recording.open.filter((other) => other !== from);
    ports.record('channel', { snapshot: recording.snapshot, from, ...recording.channels.get(from)! });
    if (recording.open.length === 0) complete(recording);
  }

  function complete(recording: Recording): void {
    inProgress = inProgress.filter((other) => other !== recording);
    lastComplete = recording;
  }

  return {
    begin(snapshot) {
      const recording = recordings.get(snapshot) ?? start(snapshot, true);
      return recording.isInitiator;
    },
    onMarker(snapshot, from) {
      const recording = recordings.get(snapshot) ?? start(snapshot, false);
      if (recording.open.includes(from)) close(recording, from);
    },
    onTransfer(from, amount, tx) {
      for (const { channels, open } of inProgress) {
        if (!open.includes(from)) continue;
        const channel = channels.get(from)!;
        channel.amount += amount;
        channel.transfers.push(tx);
      }
    },
    localSnapshot(snapshot) {
      const recording = snapshot === undefined ? lastComplete : recordings.get(snapshot);
      if (recording === undefined || recording.open.length > 0) return undefined;
      const channels = [...recording.channels].map(([from, { amount }]) => ({ from, amount }));
      return { snapshot: recording.snapshot, balance: recording.balance, channels };
    },
  };
}
