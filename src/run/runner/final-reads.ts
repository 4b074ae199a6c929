import type { Header } from '../../history/header.js';
import { type AccountEntry, accountEntriesOf, type SingleRequestOperation } from '../../system/clients/operation.js';
import type { ClientSession, OperationCompletion, OperationRequest } from '../../system/clients/session.js';

/** A transaction whose outcome its client never learned, and the nodes that may know it. */
export interface UnresolvedTransaction {
  tx: string;
  /** A function, because a migration that starts later may add nodes. */
  nodes(): readonly string[];
}

/** What the harness knows about the nodes' ability to reply. */
export interface NodeLiveness {
  /** See FailureDetector.isSuspected. */
  isSuspected(node: string): boolean;
  /** Returns true if no fault could currently keep the node from replying. */
  isUndisturbed(node: string): boolean;
}

/** What the harness asks for at the end of a run. */
export interface FinalReadPlan extends Pick<Header, 'nodes' | 'accounts'> {
  unresolved: readonly UnresolvedTransaction[];
  /** Present if the system did not settle and offers a linearizable read. */
  confirmation?: Confirmation | undefined;
  /** Called if no dump timed out. If it returns true, the reads end there, because the caller will repeat them. */
  isPremature?(dumps: DumpedState): boolean;
}

/** What the nodes' dumps contain. A user's node may return values of any type. */
export interface DumpedState {
  /** For each account: its entry in each dump that lists it. */
  accounts: Map<string, AccountEntry[]>;
  /** Whether a node holds changes of an undecided transaction. */
  hasHeldChanges: boolean;
}

/**
 * In a system that is still active, a transfer that is missing from a dump may be lost or merely not applied yet. A
 * linearizable read tells the two apart: a slow system does not reply to it, or replies with the transfer included.
 */
export interface Confirmation {
  /** See RunClients.acknowledged. */
  acknowledged: ReadonlyMap<string, number>;
  read: Pick<OperationRequest, 'name' | 'operation'>;
  holders(account: string): readonly string[];
  now(): number;
  /** No further read starts once the reads have taken this long, in ns. */
  budget: number;
}

/**
 * Reads every account at every node, queries the outcome of every unresolved transaction, and confirms the accounts that
 * lag in a dump. The requests are recorded as operations of the harness's own client. After the dumps, it skips
 * suspected nodes, and nodes that have already timed out with no fault to explain it, because each request would cost a
 * full timeout.
 */
export function runFinalReads(
  harness: ClientSession,
  plan: FinalReadPlan,
  { isSuspected, isUndisturbed }: NodeLiveness,
  done: () => void,
): void {
  const unresponsive = new Set<string>();
  const isResponsive = (node: string) => !unresponsive.has(node) && !isSuspected(node);
  let hasTimedOut = false;

  const requests = allRequests(plan, isResponsive, () => hasTimedOut);
  function next(previous?: OperationCompletion): void {
    const { value: request } = requests.next(previous);
    if (request === undefined) return done();
    harness.perform(request, (completion) => {
      hasTimedOut ||= completion?.timedOut === true;
      if (completion?.timedOut === true && isUndisturbed(request.at)) unresponsive.add(request.at);
      next(completion);
    });
  }
  next();
}

/** Not a closure: V8 would retain a generator function, and with it the whole run, until the next full garbage collection. */
function* allRequests(
  { nodes, accounts, unresolved, confirmation, isPremature }: FinalReadPlan,
  isResponsive: (node: string) => boolean,
  hasTimedOut: () => boolean,
): FinalRequests {
  const dumped: DumpedState = { accounts: new Map(), hasHeldChanges: false };
  for (const at of nodes) yield* readAccounts(at, Object.keys(accounts).length + EXTRA_PAGES, dumped);
  if (!hasTimedOut() && isPremature?.(dumped) === true) return;
  for (const { tx, nodes: targets } of unresolved)
    for (const at of targets())
      if (isResponsive(at)) yield { at, name: 'outcome', operation: outcome, arguments: { tx } };
  if (confirmation === undefined) return;
  const { acknowledged, read, holders, now, budget } = confirmation;
  const deadline = now() + budget;
  for (const [account, version] of acknowledged) {
    const at = holders(account).find(isResponsive);
    if (at !== undefined && (oldestVersion(dumped, account) ?? -1) < version && now() < deadline)
      yield { at, ...read, arguments: { account } };
  }
}

/** Returns an account's oldest version in any dump. One replica that has a transfer does not show that it survives. */
export function oldestVersion({ accounts }: DumpedState, account: string): number | undefined {
  const versions = (accounts.get(account) ?? []).flatMap(({ version }) => version ?? []);
  return versions.length === 0 ? undefined : versions.reduce((a, b) => Math.min(a, b));
}

/** Yields requests one at a time, and receives the completion of each. */
type FinalRequests = Generator<OperationRequest, undefined, OperationCompletion | undefined>;

/** Pages allowed beyond one per known account. This bounds the read if a node keeps inventing accounts. */
const EXTRA_PAGES = 1000;

/**
 * Reads pages until one is marked as the last or contains no new account. Nodes may order accounts as they like, so that
 * is the only way to detect a node that makes no progress. The last reply shows checkers whether the read was complete.
 */
function* readAccounts(at: string, maxPages: number, dumped: DumpedState): FinalRequests {
  const known = new Set<string>();
  let args = {};
  for (let page = 0; page < maxPages; page++) {
    const completion = yield { at, name: 'dump', operation: dump, arguments: args };
    const before = known.size;
    const { accounts, held } = completion?.result ?? {};
    dumped.hasHeldChanges ||= Array.isArray(held) && held.length > 0;
    for (const entry of accountEntriesOf(accounts)) {
      const { account } = entry;
      if (!dumped.accounts.has(account)) dumped.accounts.set(account, []);
      dumped.accounts.get(account)!.push(entry);
      known.add(account);
      args = { after: account };
    }
    if (completion?.result.more !== true || known.size === before) return;
  }
}

/**
 * Reads a node's accounts: `dump {after?}` -> `dump_ok {accounts: [{account, version, balance}], more, held?}`. Balances
 * exclude transactions that may still be rolled back, which are listed as `held: [{tx, account, change}]`.
 */
const dump: SingleRequestOperation = {
  says: 'reads all accounts, page by page',
  arguments: {},
  draw: () => ({}),
  request: (args) => ({ type: 'dump', ...args }),
  // Malformed fields are recorded as they are, so that the checkers do not take a partial dump for a complete one.
  outcome: ({ type, accounts = null, more, held }) =>
    type === 'dump_ok' ? { result: { accounts, more: more ?? false, ...(held !== undefined && { held }) } } : undefined,
};

/** Queries a transaction: `outcome {tx}` -> `outcome_ok {tx, outcome: applied | never | unknown}`. */
const outcome: SingleRequestOperation = {
  says: 'queries the outcome of a transaction',
  arguments: {},
  draw: () => ({}),
  request: (args) => ({ ...args, type: 'outcome' }),
  outcome: ({ type, tx, outcome }) =>
    type === 'outcome_ok' && typeof outcome === 'string' ? { result: { tx, outcome } } : undefined,
};
