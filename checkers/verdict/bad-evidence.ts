import { harnessOf } from '../../src/history/event.js';
import type { History, Kind } from '../../src/history/history.js';
import { withOwnFields } from '../../src/history/meaning-view.js';
import type { Checker, Findings } from '../base/checker.js';
import { truncateMessage, uncheckedFindings } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf, ENDED_OK } from '../evidence/calls/operations.js';
import { findUnexplainedRequest } from '../evidence/calls/raw-requests.js';
import { clientRepliesOf } from '../evidence/calls/replies.js';
import { hasOccurred } from '../evidence/faults/observed-conditions.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import { missingEventsOf } from '../evidence/protocols/missing-events.js';
import { findIncompleteReply, protocol, unreadablePublicationsOf } from '../more/protocol/checker.js';
import { findMemberDefects } from './member-evidence.js';

/** Rules that need no local events, only replies to `dump`. */
export const FINAL_READ_RULES = ['money-conservation/total', 'money-conservation/grand-total'];

/**
 * Runs `check` so that no result rests on events or messages that are malformed, unknown or missing.
 *
 * Checkers do not declare what they read, so their reads are observed. If a checker reads none of the bad evidence, its
 * findings stand. Otherwise its rules are not checked, and it runs again without that source of evidence. What it finds
 * then, such as money missing from the final balances, is still a violation.
 */
export function checkOnSoundEvidence(
  checker: Checker,
  history: History,
  check: (history: History) => Findings,
): Findings {
  const incomplete =
    checker.needsCompleteResults && hasContract(history) ? findIncompleteReply(recordedOf(history)) : undefined;
  if (incomplete !== undefined) return uncheckedFindings(checker, 'bad-evidence', incomplete);
  const unexplained = checker.readsRecordedEvents ? undefined : findUnexplainedRequest(history);
  const passesAnyway = () => checker.passesDespiteUnknownEffects === true && check(history).violations.length === 0;
  if (unexplained !== undefined && !passesAnyway()) return uncheckedFindings(checker, 'bad-evidence', unexplained);
  const bad = checker.readsRecordedEvents ? undefined : badEvidenceOf(history);
  if (bad === undefined) return check(history);
  let why: string | undefined;
  const onRead = (reason: string | undefined) => {
    why ??= reason;
  };
  const view = observeReads(history, bad, onRead);
  const findings = check(checker.mayAssumeEvents ? observeNames(view, bad, onRead) : view);
  if (why === undefined) return findings;

  const unchecked = uncheckedFindings(checker, 'bad-evidence', truncateMessage(why));
  if (checker.mayAssumeEvents || (checker.needsCompleteResults && bad.acknowledged.size > 0)) return unchecked;
  const { violations, counts, unjudged = [] } = check(soundPartOf(history));
  const isDecided = (rule: string) =>
    violations.some((violation) => violation.rule === rule) ||
    (FINAL_READ_RULES.includes(`${checker.name}/${rule}`) && !unjudged.some((one) => one.rule === rule));
  return { violations, counts, unjudged: unchecked.unjudged.filter(({ rule }) => !isDecided(rule)) };
}

/** Each map gives the reason why an entry cannot be relied on. */
interface BadEvidence {
  /** By kind of local event. */
  events: Map<string, string>;
  /** By message type. */
  messages: Map<string, string>;
  /** By the event that ends an operation whose result was copied from an unreadable reply. */
  results: Map<number, string>;
  /** Clients' results that still clearly acknowledge the requested transaction. */
  acknowledged: Set<number>;
  /** The other results of clients. The harness's dumps are checked entry by entry instead. */
  indefinite: Set<number>;
}

function recordedOf(history: History): History {
  return withOwnFields(memberEvidenceOf(history)?.recorded ?? history);
}

/** A spec that does not ask for the protocol check, such as that of an imported log, need not list every name. */
function hasContract(history: History): boolean {
  return history.header.spec.checks.includes(protocol.name);
}

const badEvidenceOf = oncePerHistory((history): BadEvidence | undefined => {
  if (!hasContract(history)) return undefined;
  // An unreadable event also looks like a missing one. In reverse order, the first and better reason is the one kept.
  const defects = [
    ...unreadablePublicationsOf(recordedOf(history)),
    ...findMemberDefects(history),
    ...missingEventsOf(history),
  ].reverse();
  if (defects.length === 0) return undefined;
  const reasonsBy = <Key>(keysOf: (defect: (typeof defects)[number]) => readonly Key[] | undefined) =>
    new Map(defects.flatMap((defect) => (keysOf(defect) ?? []).map((key) => [key, defect.why] as const)));
  return {
    events: reasonsBy(({ events }) => events),
    messages: reasonsBy(({ messages }) => messages),
    ...findBadResults(
      history,
      reasonsBy(({ rows }) => rows),
    ),
  };
});

function findBadResults(history: History, unreadable: ReadonlyMap<number, string>) {
  const { invoke, end, ending, isHarness } = clientOperationsOf(history);
  const results = new Map<number, string>();
  const acknowledged = new Set<number>();
  const indefinite = new Set<number>();
  for (const { row, operation } of clientRepliesOf(history)) {
    if (!unreadable.has(row) || ending[operation] !== ENDED_OK || isHarness(operation)) continue;
    results.set(end[operation], unreadable.get(row)!);
    const { result, tx } = history.body(end[operation]);
    const isAcknowledged = result === 'applied' && tx !== undefined && tx === history.body(invoke[operation]).tx;
    (isAcknowledged ? acknowledged : indefinite).add(end[operation]);
  }
  const [, why] =
    [...unreadable].find(([row]) => history.participants[history.to[row]] === harnessOf(history.header)) ?? [];
  for (const [operation, row] of end.entries()) if (why !== undefined && isHarness(operation)) results.set(row, why);
  return { results, acknowledged, indefinite };
}

type OnRead = (why: string | undefined) => void;

/**
 * Returns a view of the history that calls `onRead` when a checker looks up a bad kind or type, or reads a bad body.
 * The view has its own cache of analyses, because a cached analysis would hide the reads behind it.
 */
function observeReads(history: History, { events, messages, results }: BadEvidence, onRead: OnRead): History {
  const whyByKind = history.kinds.map(({ v, k }) => (v === 'node' ? events.get(k) : undefined));
  const whyByType = history.types.map((type) => messages.get(type));
  const observeBody =
    <Body>(read: (row: number) => Body) =>
    (row: number) => {
      onRead(whyByKind[history.kind[row]] ?? whyByType[history.type[row]] ?? results.get(row));
      return read(row);
    };
  return {
    ...history,
    readings: new Map(),
    kindOf(v, k) {
      if (v === 'node') onRead(events.get(k));
      return history.kindOf(v, k);
    },
    typeOf(name) {
      onRead(messages.get(name));
      return history.typeOf(name);
    },
    body: observeBody(history.body),
    bodyText: observeBody(history.bodyText),
    bodyBytes: observeBody(history.bodyBytes),
  };
}

/** A custom checker may compare names instead of looking them up, so for it, seeing a bad name counts as a read too. */
function observeNames(history: History, { events, messages }: BadEvidence, onRead: OnRead): History {
  const observed = (name: string, why: string | undefined) => ({
    enumerable: true,
    get() {
      onRead(why);
      return name;
    },
  });
  const types = [...history.types];
  for (const [i, type] of history.types.entries()) Object.defineProperty(types, i, observed(type, messages.get(type)));
  const kinds = history.kinds.map(({ v, k }) =>
    v === 'node' ? Object.defineProperty({ v, k }, 'k', observed(k, events.get(k))) : { v, k },
  );
  return { ...history, types, kinds };
}

/** A kind that no checker looks for. Hidden events keep their place, so that witnesses refer to the right events. */
const HIDDEN: Kind = { v: 'run', k: 'hidden' };
const NO_BYTES = new Uint8Array(0);

/**
 * The history as if nodes reported no local events. If messages are bad too, only what the clients and the harness saw
 * remains. Of an unreadable reply to a client, only a clear acknowledgment remains; any other outcome is unknown. A
 * malformed dump loses its `more` field and its unknown accounts, so it counts as complete only if it lists every account.
 */
const soundPartOf = oncePerHistory((history): History => {
  const { messages, results, acknowledged, indefinite } = badEvidenceOf(history)!;
  const { spec, config } = history.header;
  // Without messages, nothing shows the money that was lost on the way or left unconsumed, so no state is final.
  const mayEndInFlight = spec.transit !== undefined && (config.manual === true || hasOccurred(history, 'loss'));
  const isHiddenKind = ({ v, k }: Kind) =>
    v === 'node' || (messages.size > 0 && (v === 'relay' || (k === 'settled' && mayEndInFlight)));
  const kinds = history.kinds.map((kind) => (isHiddenKind(kind) ? HIDDEN : kind));
  const kindOf: History['kindOf'] = (v, k) => kinds.findIndex((kind) => kind.v === v && kind.k === k);
  if (kindOf('client', 'info') < 0) kinds.push({ v: 'client', k: 'info' });
  const kind = history.kind.map((old, row) => (indefinite.has(row) ? kindOf('client', 'info') : old));
  const isHidden = (row: number) => kinds[kind[row]] === HIDDEN;
  const hideColumn = <Column extends Int32Array | Float64Array>(column: Column, missing: number) =>
    column.map((value, row) => (isHidden(row) ? missing : value)) as Column;
  const hideBody =
    <Body>(read: (row: number) => Body, empty: Body) =>
    (row: number) =>
      isHidden(row) || results.has(row) ? empty : read(row);
  // Only the parsed form of a malformed dump remains, because its reader skips the entries that it cannot use.
  const isFinalRead = (row: number) => results.has(row) && !indefinite.has(row);
  const exists = (entry: { account?: unknown } | null) =>
    Object.hasOwn(history.header.accounts, String(entry?.account));
  const soundDump = (body: Record<string, unknown>) => ({
    ...body,
    ...(Array.isArray(body.accounts) && { accounts: body.accounts.filter(exists) }),
    more: undefined,
  });
  const soundBody = hideBody(history.body, {});
  return {
    ...history,
    readings: new Map(),
    kinds,
    kind,
    kindOf,
    type: hideColumn(history.type, -1),
    ref: hideColumn(history.ref, -1),
    clock: hideColumn(history.clock, Number.NaN),
    body(row) {
      if (acknowledged.has(row)) return { result: 'applied', tx: history.body(row).tx };
      return isFinalRead(row) ? soundDump(history.body(row)) : soundBody(row);
    },
    bodyText: hideBody(history.bodyText, ''),
    bodyBytes: hideBody(history.bodyBytes, NO_BYTES),
    bodyStart: hideBody(history.bodyStart, 0),
    bodyLength: hideBody(history.bodyLength, 0),
  };
});
