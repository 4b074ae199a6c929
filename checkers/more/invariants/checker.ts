import { ADAPTER_NAME } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { canonicalJson } from '../../../src/history/json/exact-json.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import {
  createFindings,
  type Explanation,
  endSentence,
  extendFindings,
  type FindingsBuilder,
  failingStep,
  step,
  truncateMessage,
} from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import { findHandledDelivery, possibleConsumptionOf } from '../../evidence/events/consumption.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { formatIncarnation, formatLife, nodeAt, runMilestonesOf } from '../../evidence/events/incarnations.js';
import { memberEventsOf } from '../../evidence/members/member-events.js';
import {
  type InvariantClaim as Claim,
  type InvariantKind,
  invariantClaimsOf,
  isName,
} from '../../evidence/replicas/invariant-events.js';
import {
  compareOrdered,
  formatDifference,
  formatReported,
  isOrdered,
} from '../../evidence/replicas/reported-values.js';
import { createAgreementTracker, createSeriesTracker, seriesOf } from './conflicts.js';
import { checkConvergence } from './convergence.js';
import { createNameLimiter, nameOfInvariantKey } from './names.js';

/**
 * Checks the invariants that nodes state in `agree`, `monotonic` and `assert` events. It knows nothing about the system.
 * Each violation rests only on the events that it cites, so a lost or malformed event can hide one but never cause one.
 */
export const invariants: Checker = {
  name: 'invariants',
  says: 'the invariants that nodes report in agree, monotonic and assert events hold',
  rules: {
    ...safetyRules({
      agree: 'all agree events with the same key have the same value, on every node and at any time',
      monotonic: "a node's value for a key never decreases, even across restarts unless it is volatile",
      assert: 'ok is true in every assert event',
      malformed: 'every agree, monotonic, assert and reached event has its required fields, with the right types',
    }),
    ...livenessRules({
      converges:
        'after the faults, every running node reaches the highest monotonic value with converges that a replica had when the workload ended',
    }),
  },
  needs: { invariants: 'an agree, monotonic or assert event' },
  evidence: 'nodes report agree, monotonic or assert events (see docs/own-system.md)',
  readsRecordedEvents: true,
  check,
};

type InvariantFindings = FindingsBuilder & { limitName: ReturnType<typeof createNameLimiter> };

function check(history: History): Findings {
  const findings = extendFindings(createFindings(history), { limitName: createNameLimiter() });
  const [agreed, monotonic, asserted, reached] = (['agree', 'monotonic', 'assert', 'reached'] as const).map((kind) =>
    readClaims(findings, kind),
  );
  checkAgree(findings, agreed);
  const keys = new Set<string>();
  if (
    agreed.length > 1 &&
    monotonic.length + asserted.length === 0 &&
    agreed.every(({ body }) => addIfAbsent(keys, canonicalJson(body.key)))
  )
    findings.miss({
      why: 'no two "agree" events had the same key, so nothing was compared',
      settings: { nodes: 2, workload: {} },
    });
  checkMonotonic(findings, monotonic);
  checkAssert(findings, asserted);
  checkConvergence(findings, monotonic);
  const garbled = rowsOfKind(history, 'relay', 'garbled').find((row) => history.to[row] < 0);
  if (garbled !== undefined) {
    const why = `${nodeAt(history, garbled)} published a payload that cannot be parsed (event ${garbled}), which may have been an invariant`;
    findings.unjudged(Object.keys(invariants.rules), 'bad-evidence', why);
  }
  const unread = memberEventsOf(history).find(({ body }) => body === undefined);
  if (unread !== undefined) {
    const why = `${unread.member} ${history.why(unread.row)} (event ${unread.row})`;
    findings.unjudged(Object.keys(invariants.rules), 'bad-evidence', why);
  }
  return findings.done({
    invariants: agreed.length + monotonic.length + asserted.length,
    reached: reached.filter(({ body }) => body.hit !== false).length,
  });
}

function formatAuthor({ node, life }: Claim): string {
  return formatLife(node, life);
}

interface FieldRule {
  field: string;
  expected: string;
  isValid(value: unknown): boolean;
}

const KEY: FieldRule = {
  field: 'key',
  expected: 'any JSON value except null',
  isValid: (key) => key !== undefined && key !== null,
};
const NAME: FieldRule = { field: 'name', expected: 'a string that is not empty', isValid: isName };
const isFlag = (flag: unknown) => typeof (flag ?? false) === 'boolean';
const FIELD_RULES: Record<InvariantKind, FieldRule[]> = {
  agree: [KEY, { field: 'value', expected: 'any JSON value', isValid: (value) => value !== undefined }],
  monotonic: [
    KEY,
    { field: 'value', expected: 'a number, or a list of numbers and strings', isValid: isOrdered },
    { field: 'volatile', expected: 'true or false', isValid: isFlag },
    { field: 'converges', expected: 'true or false', isValid: isFlag },
  ],
  assert: [NAME, { field: 'ok', expected: 'true or false', isValid: (ok) => typeof ok === 'boolean' }],
  reached: [NAME],
};

/** Returns the well-formed events of one kind, and reports the first malformed one for each node and field. */
function readClaims({ history, violation, reportedKeys }: FindingsBuilder, kind: InvariantKind): Claim[] {
  const claims: Claim[] = [];
  for (const claim of invariantClaimsOf(history, kind)) {
    const { row, body } = claim;
    const broken = FIELD_RULES[kind].find(({ field, isValid }) => !isValid(body[field]));
    if (broken === undefined) {
      claims.push(claim);
      continue;
    }
    const { field, expected } = broken;
    if (!addIfAbsent(reportedKeys, `malformed ${claim.node} ${kind} ${field}`)) continue;
    const node = formatAuthor(claim);
    const found = body[field] === undefined ? 'missing' : formatReported(body[field]);
    const summary = `${node} reported a malformed "${kind}" event: ${field} is ${found}. Expected ${expected}.`;
    violation('malformed', summary, step(`${node} reports "${kind}"`, row));
  }
  return claims;
}

/** Reports each key at most once. */
function checkAgree(
  { history, lazyViolation, reportedKeys, limitName }: InvariantFindings,
  claims: readonly Claim[],
): void {
  const findDisagreement = createAgreementTracker();
  for (const claim of claims) {
    const first = findDisagreement(claim);
    if (first === undefined || !addIfAbsent(reportedKeys, `agree ${canonicalJson(claim.body.key)}`)) continue;
    lazyViolation(limitName({ rule: 'agree', name: nameOfInvariantKey(claim.body.key) }), () => {
      const [a, b] = [first, claim].map(formatAuthor);
      const [x, y] = formatDifference(first.body.value, claim.body.value);
      return [
        `${formatReported(claim.body.key)} is ${x} at ${a}, but ${a === b ? 'later ' : ''}${y} at ${b}. All reports of a key must have the same value.`,
        ...explainPair(history, first, claim),
      ];
    });
  }
}

function checkMonotonic(findings: InvariantFindings, claims: readonly Claim[]): void {
  const listBounds = createSeriesTracker();
  // On a broker, the last events of a crashed process may be recorded after the first ones of its successor.
  for (const claim of claims.toSorted((a, b) => a.life - b.life))
    for (const earlier of listBounds(claim)) checkOrder(findings, earlier, claim);
}

/** Reports each series of values, which is one key of one node, at most once per rule. */
function checkOrder(findings: InvariantFindings, earlier: Claim, later: Claim): void {
  const { history, lazyViolation, reportedKeys, limitName } = findings;
  const order = compareOrdered(earlier.body.value, later.body.value);
  if (order !== undefined && order <= 0) return;
  const rule = order === undefined ? 'malformed' : 'monotonic';
  const isCorrupted = (row: number) => row < later.row && nodeAt(history, row) === later.node;
  const flip = earlier.life === later.life ? undefined : rowsOfKind(history, 'disk', 'flipped').find(isCorrupted);
  if (rule === 'monotonic' && flip !== undefined) {
    const why = `a bit flipped on ${nodeAt(history, flip)}'s disk (event ${flip}), so even a correct node may have lost a synced value`;
    return findings.unjudged(rule, 'precondition', why);
  }
  if (!addIfAbsent(reportedKeys, `${rule} ${seriesOf(later)}`)) return;
  lazyViolation(rule === 'malformed' ? rule : limitName({ rule, name: nameOfInvariantKey(later.body.key) }), () => {
    const node = later.node;
    const key = formatReported(later.body.key);
    const [x, y] = formatDifference(earlier.body.value, later.body.value);
    const observed = `${key} decreased from ${x} to ${y} at ${node}`;
    const summary =
      rule === 'malformed'
        ? `${node} reported a malformed "monotonic" event: ${key} was ${x} and is now ${y}. Expected values of the same type.`
        : earlier.life === later.life
          ? `${observed}. A monotonic value must never decrease.`
          : `${observed}, across a restart. The node did not recover it. It must write and sync a value before it reports it, unless the value is meant to be volatile: true.`;
    return [summary, ...explainPair(history, earlier, later)];
  });
}

/** Reports each name at most once per node. */
function checkAssert(
  { history, lazyViolation, reportedKeys, limitName }: InvariantFindings,
  claims: readonly Claim[],
): void {
  for (const claim of claims) {
    const { row, body } = claim;
    if (body.ok || !addIfAbsent(reportedKeys, `assert ${claim.node} ${body.name}`)) continue;
    lazyViolation(limitName({ rule: 'assert', name: truncateMessage(body.name as string) }), () => {
      if (claim.node === ADAPTER_NAME && typeof body.thrown === 'string') return explainThrown(history, claim);
      const { kind, name, ok, ...others } = body;
      // Over stdio, an event carries its order evidence as a field.
      if (others.seen === history.seen[row]) delete others.seen;
      const node = formatAuthor(claim);
      const fields = Object.entries(others).map(([field, value]) => `${field} = ${formatReported(value)}`);
      return [
        `the assertion ${formatReported(name)} failed at ${node}${fields.length === 0 ? '' : `, with ${fields.join(', ')}`}.`,
        ...explainLastMessage(history, row),
        failingStep(`${node} reports that ${formatReported(name)} is false`, row),
      ];
    });
  }
}

/** Explains an assertion error in an adapter, whose name is its file and line. */
function explainThrown(history: History, { row, body: { name, thrown, client } }: Claim): Explanation {
  const isRequest = (invoke: number) => invoke < row && nodeAt(history, invoke) === client;
  return [
    `an assertion failed in the adapter (${name}): ${endSentence(String(thrown))}`,
    step(`${client} sends its request`, rowsOfKind(history, 'client', 'invoke').findLast(isRequest)),
    failingStep(`the adapter's assertion at ${name} fails`, row),
  ];
}

/** Returns the steps of two conflicting reports: each report, the message before it, and a restart between them. */
function explainPair(history: History, earlier: Claim, later: Claim): ViolationStep[] {
  const [x, y] = formatDifference(earlier.body.value, later.body.value);
  const describe = (claim: Claim, value: string) =>
    `${formatAuthor(claim)} reports ${formatReported(claim.body.key)} = ${value}`;
  const { node } = later;
  const process = history.process[earlier.row];
  const isRestarted = earlier.life !== later.life && node === earlier.node;
  const end = isRestarted && process >= 0 ? runMilestonesOf(history).ended[process] : -1;
  const before = explainLastMessage(history, earlier.row);
  const isNew = ({ events }: ViolationStep) => events.at(-1) !== before[0]?.events.at(-1);
  return [
    ...before,
    step(describe(earlier, x), earlier.row),
    step(`${node} stops, and later restarts`, end),
    ...explainLastMessage(history, later.row).filter(isNew),
    failingStep(describe(later, y), later.row),
  ];
}

/** The harness's init explains no report, and neither does a client's request that the node has already turned away. */
function isIncidental(history: History, send: number, report: number): boolean {
  if (history.types[history.type[send]] === 'init') return true;
  if (history.processes[history.process[send]]?.role !== 'client') return false;
  for (let row = send + 1; row < report; row++)
    if (history.ref[row] === send && history.types[history.type[row]] === 'error') return true;
  return false;
}

/** Returns a step for the last message that a process handled before its event `row`, or none if there is none. */
function explainLastMessage(history: History, row: number): ViolationStep[] {
  const { at, delivery, exact } = possibleConsumptionOf(history);
  const process = history.process[row];
  // A history does not have the messages of a member.
  if (process < 0) return [];
  const handled = findHandledDelivery(history, row);
  if (handled === 'timer') return [];
  const last = handled ?? delivery[at.findLastIndex((own) => own <= row && history.process[own] === process)];
  const send = last === undefined ? -1 : history.ref[last];
  if (send < 0 || isIncidental(history, send, row)) return [];
  const message = `${history.types[history.type[send]] ?? 'a message'} from ${nodeAt(history, send)}`;
  // A node that does not report what it has consumed may not have read its last delivery yet.
  const verb = handled !== undefined || exact[process] === 1 ? 'handles' : 'receives';
  return [step(`${formatIncarnation(history, process)} ${verb} ${message}`, send, last)];
}
