/**
 * Finds goroutines that wait for each other's mutexes. Go's runtime reports a deadlock only if no goroutine can run, and a
 * node always has one that reads stdin. Its operations would just time out, which many systems allow.
 */
export interface DeadlockDetector {
  /**
   * A goroutine begins to lock a mutex. `at` is the source line, or undefined in the standard library. Returns a warning if
   * the goroutine must wait for itself.
   */
  request(goroutine: number, mutex: number, isShared: boolean, at: string | undefined): string | undefined;
  /** The goroutine's latest request has succeeded. */
  acquire(goroutine: number): void;
  release(goroutine: number, mutex: number): void;
  /** Describes a deadlock, if there is one. Call it only while every goroutine is blocked. */
  find(): string | undefined;
}

interface LockRequest {
  goroutine: number;
  mutex: number;
  isShared: boolean;
  at: string | undefined;
}

/** A goroutine that waits for a mutex, and one that holds it. */
interface Dependency {
  waiter: LockRequest;
  holder: LockRequest;
}

export function createDeadlockDetector(): DeadlockDetector {
  /** The open requests by goroutine. There can be two, because an RWMutex contains a Mutex. */
  const waiters = new Map<number, LockRequest[]>();
  const holders = new Map<number, LockRequest[]>();
  /** Go lets any goroutine unlock a mutex. Where a program does that, the holder need not be the one to wait for. */
  const handedOver = new Set<number>();

  function add(map: Map<number, LockRequest[]>, key: number, request: LockRequest): void {
    if (map.get(key)?.push(request) === undefined) map.set(key, [request]);
  }

  function remove(map: Map<number, LockRequest[]>, key: number, index: number): LockRequest {
    const requests = map.get(key)!;
    if (requests.length === 1) map.delete(key);
    return requests.splice(index, 1)[0]!;
  }

  /** Extends `path`, which leads to `goroutine`, until it returns to one of its own waiters. */
  function findCycle(goroutine: number, path: Dependency[], visited: Set<number>): Dependency[] | undefined {
    const start = path.findIndex(({ waiter }) => waiter.goroutine === goroutine);
    if (start >= 0) return path.slice(start);
    const waiter = waiters.get(goroutine)?.[0];
    if (waiter === undefined || visited.has(goroutine) || handedOver.has(waiter.mutex)) return undefined;
    visited.add(goroutine);
    for (const holder of holders.get(waiter.mutex) ?? []) {
      // A goroutine may lock a mutex twice on purpose, to wait until another one unlocks it.
      if (holder.goroutine === goroutine && !waiter.isShared) continue;
      const cycle = findCycle(holder.goroutine, [...path, { waiter, holder }], visited);
      if (cycle !== undefined) return cycle;
    }
    return undefined;
  }

  return {
    request(goroutine, mutex, isShared, at) {
      const waiter = { goroutine, mutex, isShared, at };
      add(waiters, goroutine, waiter);
      if (isShared || at === undefined || handedOver.has(mutex)) return undefined;
      const holder = holders.get(mutex)?.find((one) => one.goroutine === goroutine);
      return holder && describeDependency({ waiter, holder });
    },
    acquire(goroutine) {
      if (!waiters.has(goroutine)) return;
      const request = remove(waiters, goroutine, -1);
      // The address may have belonged to another mutex, which was never unlocked.
      if (!request.isShared) holders.delete(request.mutex);
      add(holders, request.mutex, request);
    },
    release(goroutine, mutex) {
      const index = holders.get(mutex)?.findLastIndex((holder) => holder.goroutine === goroutine) ?? -1;
      if (index >= 0) return void remove(holders, mutex, index);
      handedOver.add(mutex);
      holders.delete(mutex);
    },
    find() {
      const visited = new Set<number>();
      for (const goroutine of waiters.keys()) {
        const cycle = findCycle(goroutine, [], visited);
        if (cycle !== undefined) return describeCycle(cycle);
      }
      return undefined;
    },
  };
}

const where = ({ at }: LockRequest) => (at === undefined ? 'in the standard library' : `at ${at}`);

function describeDependency({ waiter, holder }: Dependency): string {
  return `goroutine ${waiter.goroutine} waits ${where(waiter)} for what goroutine ${holder.goroutine} locked ${where(holder)}`;
}

function describeCycle(cycle: readonly Dependency[]): string {
  const cause = `fatal error: deadlock on mutexes ${cycle.map(({ waiter }) => where(waiter)).join(' and ')}`;
  return [cause, ...cycle.map(describeDependency)].join('\n  ');
}
