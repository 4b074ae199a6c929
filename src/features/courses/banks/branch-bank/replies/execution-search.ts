import type { CustomerRequest, CustomerSessions } from './customer-request.js';

/**
 * The writes that a branch or customer has seen, as a count per branch. Counts are enough because branches apply writes
 * in causal order, so a write is never seen without the earlier writes of its branch.
 */
export type BranchVersionVector = readonly number[];

/** One step of an execution: a request and how it was served. */
export interface ServedRequest {
  request: CustomerRequest;
  /** The writes that the branch had applied at that point, excluding this request. */
  visible: BranchVersionVector;
  result: 'applied' | 'refused' | 'read';
}

interface Write {
  dependencies: BranchVersionVector;
  /** The total change of this write and all earlier writes of its branch. */
  sum: number;
}

interface State {
  /** For each session, the number of requests served so far and the writes that it has seen. */
  next: readonly number[];
  sessionVectors: readonly BranchVersionVector[];
  /** For each branch, the writes that it has applied and the writes that it accepted itself. */
  branchVectors: readonly BranchVersionVector[];
  writes: readonly (readonly Write[])[];
  balance: number;
}

/** A possible result of a request, and the range that the branch's balance must be in for that result. */
type Expectation = [result: ServedRequest['result'], minBalance: number, maxBalance: number];

/** Work limits, in numbers examined, for the full search and for the faster search over synchronous executions. */
const MAX_WORK = 20_000_000;
const MAX_SYNCHRONOUS_WORK = MAX_WORK / 10;

/**
 * Searches for an execution of the protocol in which every customer gets the printed replies. Customers may interleave in
 * any way, and writes may propagate with any delay. Returns `none` if there is no such execution, and `too many` if the
 * search reaches its work limit.
 */
export function findBranchExecution(input: CustomerSessions): ServedRequest[] | 'none' | 'too many' {
  const served = replayLikelyOrders(input) ?? search(input, true);
  return typeof served === 'string' ? search(input, false) : served;
}

/** Returns the execution of the first likely order that gives the printed replies. */
export function replayLikelyOrders(input: CustomerSessions): ServedRequest[] | undefined {
  for (const order of input.likelyOrders ?? []) {
    const served = replay(input, order);
    if (served !== undefined) return served;
  }
  return undefined;
}

/** Serves the requests in the given order, with instant propagation. Returns undefined if a reply differs. */
function replay(
  { initialBalance, branches, sessions }: CustomerSessions,
  order: readonly number[],
): ServedRequest[] | undefined {
  const served: ServedRequest[] = [];
  const next = sessions.map(() => 0);
  let visible: BranchVersionVector = Array(branches).fill(0);
  let balance = initialBalance;
  for (const session of order) {
    const request = sessions[session][next[session]++];
    const [result] = expectationsOf(request).find(([, low, high]) => isInRange(balance, low, high)) ?? [];
    if (result === undefined) return undefined;
    served.push({ request, visible, result });
    if (result !== 'applied') continue;
    balance += request.change;
    visible = visible.with(request.branch, visible[request.branch] + 1);
  }
  return served;
}

/**
 * Depth-first search. With `isSynchronous`, it considers only the few executions in which every write propagates
 * instantly. Otherwise it propagates lazily: a branch receives writes only when a request needs them, and only those.
 * No execution is lost that way, because a branch that has seen fewer writes can still receive the rest later.
 */
function search(
  { initialBalance, branches, sessions }: CustomerSessions,
  isSynchronous: boolean,
): ServedRequest[] | 'none' | 'too many' {
  const requiredCounts = sessions.map((session) => session.findLastIndex(({ hasReply }) => hasReply) + 1);
  const maxWork = isSynchronous ? MAX_SYNCHRONOUS_WORK : MAX_WORK;
  const served: ServedRequest[] = [];
  const failed = new Set<string>();
  let work = 0;

  /**
   * `sleepSet` maps a session to the writes that existed when its next request was tried without success. Trying it
   * again is useful only with a newer write visible.
   */
  function extend(state: State, last: number, sleepSet: ReadonlyMap<number, BranchVersionVector>): boolean {
    if (state.next.every((next, session) => next >= requiredCounts[session]!)) return true;
    const key = isSynchronous ? `${state.next} ${state.balance}` : JSON.stringify(state);
    work += key.length + sessions.length * branches;
    if (failed.has(key) || work > maxWork) return false;
    const sleeping = new Map(sleepSet);
    const all = state.writes.map(({ length }) => length);
    for (const session of new Set([last, ...sessions.keys()])) {
      const request = sessions[session]![state.next[session]!];
      if (request === undefined) continue;
      const tried = sleeping.get(session);
      const lowerBound = join(state.branchVectors[request.branch]!, state.sessionVectors[session]!);
      for (const [result, low, high] of expectationsOf(request)) {
        const choices = isSynchronous
          ? [all].filter((visible) => isInRange(initialBalance + sumOf(visible, state), low, high))
          : undefined;
        for (const visible of choices ?? visibleSetChoices(lowerBound, state, low, high)) {
          if (tried !== undefined && isCoveredByVector(visible, tried)) continue;
          served.push({ request, visible, result });
          const awake = [...sleeping].filter(
            ([other]) => other !== session && sessions[other]![state.next[other]!]!.branch !== request.branch,
          );
          if (extend(serve(state, session, request, visible, result), session, new Map(awake))) return true;
          served.pop();
          if (work > maxWork) return false;
        }
      }
      sleeping.set(session, all);
    }
    failed.add(key);
    return false;
  }

  /**
   * Yields version vectors that include `lowerBound` and give a balance from `low` to `high`: the vector of all writes,
   * and the minimal ones.
   */
  function* visibleSetChoices(
    lowerBound: BranchVersionVector,
    state: State,
    low: number,
    high: number,
  ): Generator<BranchVersionVector> {
    if (isInRange(initialBalance + sumOf(lowerBound, state), low, high)) return void (yield lowerBound);
    const all = state.writes.map(({ length }) => length);
    if (isInRange(initialBalance + sumOf(all, state), low, high)) yield all;
    const sums = state.writes.map((branchWrites, branch) =>
      [0, ...branchWrites.map(({ sum }) => sum)].map((sum, count) => (count < lowerBound[branch]! ? undefined : sum)),
    );
    const bounds = suffixBounds(sums);
    const reachable = low === high ? suffixSums(sums) : [];
    for (const reachableSums of reachable) work += reachableSums?.size ?? 0;
    const found: BranchVersionVector[] = [];
    yield* choose([], initialBalance);

    function* choose(visible: BranchVersionVector, balance: number): Generator<BranchVersionVector> {
      const [lowest, highest] = bounds[visible.length]!;
      work += branches * (1 + found.length);
      if (work > maxWork || balance + highest < low || balance + lowest > high) return;
      if (reachable[visible.length]?.has(low - balance) === false) return;
      if (visible.length < branches) {
        for (const [count, sum] of sums[visible.length]!.entries())
          if (sum !== undefined) yield* choose([...visible, count], balance + sum);
      } else if (isCausal(visible, state) && !found.some((earlier) => isCoveredByVector(earlier, visible))) {
        found.push(visible);
        yield visible;
      }
    }
  }

  if (extend(initialState({ initialBalance, branches, sessions }), 0, new Map())) return served;
  return work > maxWork ? 'too many' : 'none';
}

function initialState({ initialBalance, branches, sessions }: CustomerSessions): State {
  const empty: BranchVersionVector = Array(branches).fill(0);
  return {
    next: sessions.map(() => 0),
    sessionVectors: sessions.map(() => empty),
    branchVectors: empty.map(() => empty),
    writes: empty.map(() => []),
    balance: initialBalance,
  };
}

function serve(
  state: State,
  session: number,
  request: CustomerRequest,
  visible: BranchVersionVector,
  result: ServedRequest['result'],
): State {
  const { branch, change } = request;
  const next = state.next.with(session, state.next[session]! + 1);
  const isWrite = result === 'applied';
  const updated = isWrite ? visible.with(branch, visible[branch]! + 1) : visible;
  const advanced = {
    next,
    sessionVectors: state.sessionVectors.with(session, updated),
    branchVectors: state.branchVectors.with(branch, updated),
  };
  if (!isWrite) return { ...state, ...advanced };
  const own = state.writes[branch]!;
  const writes = state.writes.with(branch, [...own, { dependencies: visible, sum: (own.at(-1)?.sum ?? 0) + change }]);
  return { ...advanced, writes, balance: state.balance + change };
}

function expectationsOf({ interface: name, change, result, balance }: CustomerRequest): Expectation[] {
  if (name === 'query') return [['read', balance ?? -Infinity, balance ?? Infinity]];
  if (name === 'deposit') return [['applied', -Infinity, Infinity]];
  const outcomes: Expectation[] = [
    ['applied', -change, Infinity],
    ['refused', -Infinity, -change - 1],
  ];
  return outcomes.filter(([expected]) => result === undefined || result === expected);
}

/** Returns the total change of the visible writes. */
function sumOf(visible: BranchVersionVector, { writes }: State): number {
  return visible.reduce((sum, count, branch) => sum + (writes[branch]![count - 1]?.sum ?? 0), 0);
}

/** Whether the visible writes include all of their dependencies. */
function isCausal(visible: BranchVersionVector, { writes }: State): boolean {
  return visible.every(
    (count, branch) => count === 0 || isCoveredByVector(writes[branch]![count - 1]!.dependencies, visible),
  );
}

type Sums = readonly (readonly (number | undefined)[])[];

/** For each index i, the minimum and maximum total from choosing one sum per branch, from branch i on. */
function suffixBounds(sums: Sums): [number, number][] {
  const bounds: [number, number][] = [[0, 0]];
  for (const branchSums of sums.toReversed()) {
    const allowed = branchSums.filter((sum) => sum !== undefined);
    const [lowest, highest] = bounds[0]!;
    bounds.unshift([lowest + Math.min(...allowed), highest + Math.max(...allowed)]);
  }
  return bounds;
}

/** Maximum size of one set in `suffixSums`. */
const MAX_SUMS = 5000;

/** For each index i, all totals from choosing one sum per branch, from branch i on. Undefined if there are too many. */
function suffixSums(sums: Sums): (ReadonlySet<number> | undefined)[] {
  const reachable: (ReadonlySet<number> | undefined)[] = [new Set([0])];
  for (const branchSums of sums.toReversed()) {
    const next = new Set<number>();
    for (const rest of reachable[0] ?? []) for (const sum of branchSums) if (sum !== undefined) next.add(rest + sum);
    reachable.unshift(reachable[0] === undefined || next.size > MAX_SUMS ? undefined : next);
  }
  return reachable;
}

const isInRange = (balance: number, low: number, high: number) => low <= balance && balance <= high;

export function isCoveredByVector(a: BranchVersionVector, b: BranchVersionVector): boolean {
  return a.every((count, branch) => count <= b[branch]!);
}

function join(a: BranchVersionVector, b: BranchVersionVector): BranchVersionVector {
  return a.map((count, branch) => Math.max(count, b[branch]!));
}
