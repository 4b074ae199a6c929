import type { EventLine } from '../../../src/history/event.js';

/** A brute-force model of the four session guarantees, which applies their definitions to all pairs of operations. */

/** A successful operation in the model. */
export interface ModelOperation {
  session: string;
  isWrite: boolean;
  /** The ids of the writes that it made. */
  writeIds: string[];
  /** Whether the state before, and after, the operation contains a write. Undefined if the result does not show it. */
  before(write: string): boolean | undefined;
  after(write: string): boolean | undefined;
}

/** Returns which rules are violated. `ryw`, `mr`, `mw` and `wfr` abbreviate the four checkers. */
export function brokenGuarantees(operations: readonly ModelOperation[], writes: readonly string[]) {
  const broken = { ryw: false, mr: false, mwOrder: false, mwElsewhere: false, wfrOrder: false, wfrElsewhere: false };
  for (const [n, later] of operations.entries()) {
    const earlier = operations.slice(0, n).filter(({ session }) => session === later.session);
    const own = earlier.flatMap(({ writeIds }) => writeIds);
    const shown = writes.filter((write) => earlier.some(({ before }) => before(write) === true));
    const lacks = (required: string[]) => required.some((write) => later.before(write) === false);
    const isViolatedElsewhere = (required: string[]) =>
      operations.some(
        (other) =>
          other !== later &&
          later.writeIds.some((write) => other.after(write) === true) &&
          required.some((write) => other.after(write) === false),
      );
    if (later.isWrite) {
      broken.mwOrder ||= lacks(own);
      broken.wfrOrder ||= lacks(shown);
      broken.mwElsewhere ||= isViolatedElsewhere(own);
      broken.wfrElsewhere ||= isViolatedElsewhere(shown);
    } else {
      broken.ryw ||= lacks(own);
      broken.mr ||= lacks(shown);
    }
  }
  return broken;
}

/** A tiny history and its model. */
export interface SessionModelRun {
  lines: EventLine[];
  operations: ModelOperation[];
  writes: string[];
}

export interface SessionChoice {
  client: number;
  action: number;
  at: number;
  pick: number;
  /** Selects the writes that the state lacks. */
  lag: number;
}

const NODES = ['n1', 'n2', 'n3'];

/** Generates results with write sets. Most contain all writes; some lag or have gaps, and some omit the set. */
export function playWriteSets(choices: readonly SessionChoice[]): SessionModelRun {
  const run: SessionModelRun = { lines: [], operations: [], writes: [] };
  const accepted = [0, 0, 0];
  for (const [n, { client, action, at, pick, lag }] of choices.entries()) {
    const isWrite = action < 5;
    const session = `c${client + 1}`;
    const held = NODES.flatMap((node, k) => Array.from({ length: accepted[k]! }, (_, s) => `${node} ${s + 1}`));
    // A lag of 10 or more means that no write is missing.
    const missing = held.filter((_, k) => lag < 10 && (k + lag) % 5 === 0);
    const state = held.filter((write) => !missing.includes(write));
    const writeIds = isWrite ? [`${NODES[at]} ${++accepted[at]!}`] : [];
    run.writes.push(...writeIds);
    const isObserved = pick !== 9 || lag < 10;
    const tx = `t${n}`;
    run.lines.push({
      v: 'client',
      k: 'invoke',
      node: session,
      body: JSON.stringify({ do: isWrite ? 'deposit' : 'query', at: NODES[at], ...(isWrite && { amount: 1, tx }) }),
    });
    const result = isWrite ? { result: 'applied', tx, write: [NODES[at], accepted[at]] } : readResult(action);
    const observed = isObserved ? encodeWriteSet([...state, ...writeIds]) : {};
    run.lines.push({
      v: 'client',
      k: 'ok',
      node: session,
      body: JSON.stringify({ ...result, balance: 0, ...observed }),
    });
    run.operations.push({
      session,
      isWrite,
      writeIds,
      before: (write) => (isObserved ? state.includes(write) : undefined),
      after: (write) => (isObserved ? state.includes(write) || writeIds.includes(write) : undefined),
    });
  }
  return run;
}

function readResult(action: number) {
  return { result: action === 9 ? 'refused' : 'read', account: 'bank' };
}

/** Encodes a set of writes as `seen` and `also`. */
function encodeWriteSet(writes: string[]) {
  const seen: Record<string, number> = {};
  const also: [string, number][] = [];
  for (const node of NODES) {
    const numbers = writes.filter((write) => write.startsWith(`${node} `)).map((write) => Number(write.slice(3)));
    let upTo = 0;
    while (numbers.includes(upTo + 1)) upTo++;
    if (upTo > 0) seen[node] = upTo;
    for (const seq of numbers) if (seq > upTo) also.push([node, seq]);
  }
  return { seen, ...(also.length > 0 && { also }) };
}

const ACCOUNTS = ['a', 'b', 'd'];

/** Generates transfers and reads with account versions. Either may see an old version. */
export function playVersions(choices: readonly SessionChoice[]): SessionModelRun {
  const run: SessionModelRun = { lines: [], operations: [], writes: [] };
  const newest = [0, 0, 0];
  for (const [n, { client, action, at, pick, lag }] of choices.entries()) {
    const isWrite = action < 5;
    const session = `c${client + 1}`;
    // Every operation involves the first account, usually as the source.
    const [from, to] = pick < 7 ? [0, 1 + (pick % 2)] : [1 + (pick % 2), 0];
    const body = { do: isWrite ? 'transfer' : 'balance', at: NODES[at], ...(isWrite && { amount: 1, tx: `t${n}` }) };
    run.lines.push({ v: 'client', k: 'invoke', node: session, body: JSON.stringify(body) });
    const found = (account: number) =>
      Math.max(0, newest[account]! - ((lag + 2 * account) % 7 < 2 ? 1 + (lag % 2) : 0));
    const touched = isWrite ? [from, to] : [from];
    const states = touched.map((account) => ({ account: ACCOUNTS[account]!, version: found(account) }));
    const legs = states.map(({ account, version }) => ({
      account,
      previous: version,
      version: version + 1,
      balance: 0,
    }));
    const writeIds = isWrite ? legs.map(({ account, version }) => `${account} ${version}`) : [];
    if (isWrite) for (const account of touched) newest[account] = Math.max(newest[account]!, found(account) + 1);
    run.writes.push(...writeIds);
    const result = isWrite ? { result: 'applied', legs } : { ...readResult(action), ...states[0], balance: 0 };
    run.lines.push({ v: 'client', k: 'ok', node: session, body: JSON.stringify(result) });
    const contains = (write: string, own: number) => {
      const [account, version] = write.split(' ');
      const state = states.find((known) => known.account === account);
      return state === undefined ? undefined : Number(version) <= state.version + own;
    };
    run.operations.push({
      session,
      isWrite,
      writeIds,
      before: (write) => contains(write, 0),
      after: (write) => contains(write, isWrite ? 1 : 0),
    });
  }
  return run;
}

/**
 * Generates results with balances only. A state is known if exactly one subset of a single session's writes gives it.
 */
export function playBalances(
  choices: readonly SessionChoice[],
): SessionModelRun & { lacksOwnWrites: boolean; unclearReads: boolean } {
  const run = { lines: [], operations: [], writes: [], lacksOwnWrites: false, unclearReads: false } as ReturnType<
    typeof playBalances
  >;
  const amounts = [1, 2, 4, -3, 5, 7, -1, 2, 9, 3];
  const written = choices.map(({ action, client }, n) => ({ n, client, isWrite: action < 5 })).filter((w) => w.isWrite);
  const isSole = written.every(({ client }) => client === written[0]!.client);
  const changes: number[] = [];
  for (const [n, { client, action, at, pick, lag }] of choices.entries()) {
    const isWrite = action < 5;
    const session = `c${client + 1}`;
    const change = amounts[pick]!;
    const before = changes.map((_, k) => k).filter((k) => !(lag < 10 && (k + lag) % 3 === 0));
    const balance = before.reduce((sum, k) => sum + changes[k]!, 100);
    const isObserved = !isWrite || pick > 2;
    const body = { do: 'op', at: NODES[at], ...(isWrite && { amount: Math.abs(change), change, tx: `t${n}` }) };
    run.lines.push({ v: 'client', k: 'invoke', node: session, body: JSON.stringify(body) });
    const observed = isObserved ? { balance: balance + (isWrite ? change : 0) } : {};
    const result = isWrite ? { result: 'applied', ...observed } : { ...readResult(action), ...observed };
    run.lines.push({ v: 'client', k: 'ok', node: session, body: JSON.stringify(result) });
    const possible = isObserved && isSole ? subsetsWith(changes, balance - 100) : [];
    const state = possible.length === 1 ? possible[0]! : undefined;
    const own = run.operations.filter((other) => other.session === session).flatMap(({ writeIds }) => writeIds);
    if (!isWrite && own.length > 0) {
      const holdAll = possible.filter((subset) => own.every((write) => subset.includes(Number(write))));
      run.lacksOwnWrites ||= isSole && holdAll.length === 0;
      run.unclearReads ||= state === undefined;
    }
    const writeIds = isWrite ? [`${changes.length}`] : [];
    if (isWrite) changes.push(change);
    run.writes.push(...writeIds);
    run.operations.push({
      session,
      isWrite,
      writeIds,
      before: (write) => state?.includes(Number(write)),
      after: (write) => (state === undefined ? undefined : state.includes(Number(write)) || writeIds.includes(write)),
    });
  }
  return run;
}

function subsetsWith(changes: readonly number[], sum: number): number[][] {
  const subsets: number[][] = [];
  for (let mask = 0; mask < 2 ** changes.length; mask++) {
    const subset = changes.map((_, k) => k).filter((k) => (mask >> k) & 1);
    if (subset.reduce((total, k) => total + changes[k]!, 0) === sum) subsets.push(subset);
  }
  return subsets;
}
