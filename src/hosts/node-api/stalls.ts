/** A stall holds one thread or goroutine of a node at a source line, while the others run. Lengths are in ns. */

/** A stall that a scenario lists. */
export interface ListedStall {
  /** The source line, as `file:line`. The native simulator also names functions, offsets and system calls. */
  at: string;
  length: number;
  /** Which pass through the line stalls, counting from 1 in each incarnation. By default every pass does. */
  nth?: number;
  /** By default, the stall applies to every node and incarnation. */
  node?: string;
  life?: number;
}

/** As the place of a listed stall, this matches every place. It serves to list those that a run passes. */
export const EVERY_PLACE = '*';

/** Rare stalls that outlast a node's periodic work. */
export interface LongStalls {
  length: number;
  /** The mean time between two stalls of an incarnation. */
  gap: number;
}

/** The stalls of a run, or of one incarnation as the payload of `start` gives them to its link. */
export interface LinkStalls {
  /** The limit for a random stall. */
  longest: number;
  /** If set, these are the only stalls. */
  listed?: readonly ListedStall[];
  /** Unless stalls are listed, these replace the usual random ones. */
  long?: LongStalls;
}

export function selectIncarnationStalls({ listed, ...limits }: LinkStalls, node: string, life: number): LinkStalls {
  const own = listed?.filter((stall) => (stall.node ?? node) === node && (stall.life ?? life) === life);
  return { ...limits, ...(own && { listed: own.map(({ node: _node, life: _life, ...stall }) => stall) }) };
}
