/**
 * Size limits for a history. The reader rejects a file that exceeds one, with a line number, before memory runs out.
 */
export const HISTORY_LIMITS = {
  /** The length of an event line. A message has at most 1 MiB, and both its body and its claims come from it. */
  lineBytes: 8 * 2 ** 20,
  headerBytes: 64 * 2 ** 20,
  /** The distance between two checkpoints. The first block includes the header. */
  blockBytes: 128 * 2 ** 20,
  /** The nesting depth of objects and arrays. */
  depth: 128,
  participants: 100_000,
  /** The total number of incarnations. */
  processes: 1_000_000,
  /** The number of distinct event kinds, and separately of message types. */
  names: 50_000,
  /** The size of a history in UTF-16, or with lines that end in CR. It is converted in memory. */
  convertedBytes: 2 ** 29,
} as const;
