/** Keys and values are any JSON. Error 20 means that the key does not exist, and 22 that its value is not `from`. */
interface KeyValueService {
  messages: {
    read: { key: unknown };
    read_ok: { value: unknown };
    write: { key: unknown; value: unknown };
    write_ok: object;
    cas: { key: unknown; from: unknown; to: unknown; create_if_not_exists?: boolean };
    cas_ok: object;
  };
}

/** The services to which a node of a Maelstrom workload can send requests. */
export interface MaelstromServices {
  /** Linearizable. */
  'lin-kv': KeyValueService;
  /** Sequentially consistent. */
  'seq-kv': KeyValueService;
  /** Replicated, and the last write wins. */
  'lww-kv': KeyValueService;
  /** Returns the timestamps 0, 1, 2 and so on. */
  'lin-tso': { messages: { ts: object; ts_ok: { ts: number } } };
}
