/** Records one node's part of every snapshot. */
export interface SnapshotRecorder {
  /** Starts a snapshot at this node. Returns false if another node started one with that name. */
  begin(snapshot: string): boolean;
  onMarker(snapshot: string, from: string): void;
  /** Must be called for every transfer that the node consumes. */
  onTransfer(from: string, amount: number, tx: string): void;
  /**
   * Returns this node's part of the named snapshot, or of its latest complete one. Returns undefined if it is not
   * complete.
   */
  localSnapshot(snapshot?: string): LocalSnapshot | undefined;
}

export interface LocalSnapshot {
  snapshot: string;
  balance: number;
  channels: { from: string; amount: number }[];
}

/** What the recorder needs from its node. */
export interface SnapshotPorts {
  balance(): number;
  /** All other members. */
  members(): readonly string[];
  record(kind: string, fields: Record<string, unknown>): void;
  sendMarkers(to: readonly string[], snapshot: string): void;
}

/** The recorded contents of a channel: the total amount, and the transfers in order of arrival. */
interface Channel {
  amount: number;
  transfers: string[];
}

interface Recording {
  snapshot: string;
  /** A client requested the snapshot at this node. */
  isInitiator: boolean;
  balance: number;
  channels: Map<string, Channel>;
  /** Channels that are still being recorded. */
  open: string[];
}

/**
 * The algorithm of K. M. Chandy and L. Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems"
 * (1985). It requires reliable FIFO channels. Several snapshots can be in progress at once: each has its own state and a
 * name, which its markers carry.
 */
export function createSnapshotRecorder(ports: SnapshotPorts): SnapshotRecorder {
  const recordings = new Map<string, Recording>();
  /** Snapshots that are not complete at this node, oldest first. */
  let inProgress: Recording[] = [];
  let lastComplete: Recording | undefined;

  /** Records the local state, sends a marker on every outgoing channel, and starts recording the incoming ones. */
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

  /**
   * Stops recording a channel. Transfers that arrived between the local recording and the marker were in flight at the
   * cut.
   */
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
