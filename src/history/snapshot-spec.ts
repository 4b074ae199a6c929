/**
 * Distributed snapshots (Chandy and Lamport 1985). The field `snapshot` names a snapshot and is unique within a run. A
 * user's system may omit that field, and `transfers`.
 */
export interface SnapshotSpec {
  /** The client request that makes its receiver start a snapshot: `{snapshot}`. Absent if nodes start them by themselves. */
  begin?: string;
  /** The marker message between nodes: `{snapshot}`. Without it, snapshots are checked, but not the steps that take them. */
  marker?: string;
  /** Local event: the node recorded its state: `{snapshot, balance}`. Absent if the reply to `begin` has the snapshot. */
  record?: string;
  /**
   * Local event: the node finished recording the channel from `from`: `{snapshot, from, amount, transfers: [tx, ...]}`.
   * The transfers are in order of arrival.
   */
  channel?: string;
  /** The operation that returns one node's part: `{snapshot, account, balance, channels: [{from, amount}, ...]}`. */
  collect?: string;
  /** Local event: the node joined the system. If absent, every node takes part from its start. */
  join?: string;
  script?: SnapshotScriptSpec;
}

/**
 * The operations of a system whose nodes consume messages only when a client asks them to, one operation at a time. The
 * results of the operations are then enough to check the snapshots, and nodes need not report local events.
 */
export interface SnapshotScriptSpec {
  /** Makes a node join with `{balance}`. If it is absent or never used, every node takes part from its start. */
  create?: string;
  /** Sends `{to, amount}` and returns `{result: 'applied' | 'refused'}`. */
  send: string;
  /** Consumes one message, from `{from?}` or any sender. Returns `{from, message, amount?}`; `message` is the type. */
  receive: string;
  /** Makes all nodes consume messages, in any order, until none are left. */
  drain: string;
}
