import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { isSessionCheck, ownNameAt, vocabularyEntryOf } from '../../../src/history/meaning.js';
import { traitsOf } from '../../../src/history/traits.js';
import { isUpdateIn } from '../../../src/history/updates.js';
import type { Checker, Findings } from '../../base/checker.js';
import { blameSystemFile } from '../../base/findings.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { clientOperationsOf, ENDED_FAIL } from '../../evidence/calls/operations.js';
import { findUnreadRefusal } from './unread-refusals.js';

/** These and the session checks explain each balance by the updates before it, so an unknown update might explain any balance. */
const CHECKS_OF_BALANCES = [
  'money-conservation',
  'linearizability',
  'serializability',
  'snapshot-consistency',
  'recency',
];

/** The harness's own requests, which a system file may list to give them a weight. */
const BUILT_IN_READS = ['journal', 'dump', 'outcome'];

/**
 * Leaves a check of a ledger undecided if a client has sent an update without a meaning, or a refusal may have been misread.
 *
 * An unknown update is an operation of the system file that no check knows and that is not read-only, such as `payInterest`. If a
 * client sent one to a ledger, the check does not even run. One in `given`, the scenario's setup, matters only if the check fails.
 */
export function checkWithKnownUpdates(checker: Checker, history: History, check: () => Findings): Findings {
  const { spec, accounts } = history.header;
  const explainsReads = CHECKS_OF_BALANCES.includes(checker.name) || isSessionCheck(spec, checker.name);
  const readsBalances = explainsReads && Object.keys(accounts).length > 0;
  if (!readsBalances || checker.usesModel || spec.definedAt === undefined || traitsOf(spec).prescribesProtocol)
    return check();
  const { ofClients, ofGiven, hasKnownUpdate } = unknownUpdatesOf(history);
  const leaveUndecided = (row: number) => blameSystemFile(checker, describeUpdate(history, row));
  const isLedger = isOpenBank(history.header) && spec.transit === undefined;
  if (isLedger && ofClients !== undefined) return leaveUndecided(ofClients);
  // A login in `given` rarely moves money, and with `transit` the messages show what an operation did.
  const findings = check();
  if (findings.violations.length === 0) return findings;
  const suspect =
    isLedger || (hasKnownUpdate && checker.name === 'money-conservation') ? (ofClients ?? ofGiven) : undefined;
  if (suspect !== undefined) return leaveUndecided(suspect);
  const excuse = isLedger ? findUnreadRefusal(history) : undefined;
  return excuse === undefined ? findings : blameSystemFile(checker, excuse);
}

function describeUpdate(history: History, row: number): string {
  const name = ownNameAt(history, row);
  const place = history.header.spec.definedAt![`operations.${name}`];
  return `${place}: no check knows the operation "${name}" (event ${row}), which may have moved money. Say what it "means", as in "means: post", or give it "readOnly: true" if it moves none`;
}

/** Finds the first invocation of an unknown update among the clients' operations, and among those of `given`. */
const unknownUpdatesOf = oncePerHistory((history) => {
  const { spec } = history.header;
  const { count, invoke, ending, args, isHarness, isGiven } = clientOperationsOf(history);
  const named = listOperationsOfSections(spec);
  const found: { ofClients?: number; ofGiven?: number; hasKnownUpdate?: boolean } = {};
  for (let i = 0; i < count; i++) {
    if (ending[i] === ENDED_FAIL || isHarness(i)) continue;
    const request = args(i);
    const name = String(request.do);
    const entry = vocabularyEntryOf(name);
    if (entry?.state === 'money') found.hasKnownUpdate ||= !entry.readOnly;
    else if (named.includes(name) || !isUpdateIn(spec, request)) continue;
    else if (spec.definedAt![`operations.${ownNameAt(history, invoke[i])}`] !== undefined)
      found[isGiven(i) ? 'ofGiven' : 'ofClients'] ??= invoke[i];
  }
  return found;
});

function listOperationsOfSections({ totals, changes, snapshots }: SystemSpec): unknown[] {
  const { begin, collect, script } = snapshots ?? {};
  return [...BUILT_IN_READS, ...Object.values({ ...totals, ...script }), ...Object.keys(changes ?? {}), begin, collect];
}
