/**
 * A mutual exclusion protocol. `request`, `enter` and `leave` name local events. Each may have a `request` field: the
 * number of the request within the node's incarnation. Without it, a node's requests are taken to be granted in order.
 */
export interface MutualExclusionSpec {
  request?: string;
  /** Without it, clients hold the lock, between their operations `acquire` and `release`. */
  enter?: string;
  /** Only a lease with a duration may lack it. */
  leave?: string;
  /**
   * If set, sections are ordered by time instead of messages. With a duration such as `2s`, a section also ends that long
   * after its latest `enter`.
   */
  lease?: true | string;
  /** The field of `enter` with a fencing token, which must grow from holder to holder. */
  token?: string;
  /** How many sections of one lock may overlap. With `shared`, how many shared ones. */
  permits?: number;
  /** The field of `enter` or `acquire` that is true for sections that may overlap each other. */
  shared?: string;
  /** If there are several independent locks, the field of the local events that names the lock. */
  key?: string;
  /** If present, requests must be granted in (clock, node) order, as in Lamport 1978. */
  order?: 'lamport';
  /** The messages that request, grant and release the critical section. */
  messages?: { request: string; reply: string; release?: string };
  /**
   * The `messages` and local `events` that a node may emit only inside the critical section. `answers` lists the
   * replies to client requests that each require their own critical section.
   */
  guards?: { messages?: string[]; events?: string[]; answers?: string[] };
}

/** The fewest clients that contend for a shared lock in both modes, with some to spare. */
const CLIENTS_OF_SHARED_LOCK = 4;

/**
 * Returns how many clients a workload needs to put a lock at risk. Some of them think or use another lock at any time, and only some
 * ask for shared access. Any workload suits an exclusive lock.
 */
export function countContendingClients({ permits = 1, shared }: MutualExclusionSpec = {}): number {
  if (permits === 1) return shared === undefined ? 1 : CLIENTS_OF_SHARED_LOCK;
  return (shared === undefined ? 2 : 3) * (permits + 1);
}
