import type { Violation } from '../../../checkers/base/verdict.js';
import { formatAccount } from '../../history/account-names.js';
import type { History } from '../../history/history.js';
import { witnessRowsOf } from '../violations.js';
import type { Focus } from './event-label.js';
import { fieldUsageOf } from './field-usage.js';
import { findCarrier, isBetweenNodes, kindNameAt } from './messages.js';

const VERSIONS = ['version', 'previous'];

/** The fields that labels normally omit, but on which a checker's violations rest. */
const FIELDS_BY_CHECKER = new Map(
  Object.entries({
    'lamport-clock': ['clock'],
    'vector-clock': ['clock', 'vclock'],
    'mutual-exclusion': ['clock'],
    'hash-chain': ['hash', 'prev'],
    durability: ['ballot'],
    recency: VERSIONS,
    resharding: VERSIONS,
    'money-conservation': VERSIONS,
    'monotonic-reads': VERSIONS,
    'monotonic-writes': VERSIONS,
    'read-your-writes': VERSIONS,
    'writes-follow-reads': VERSIONS,
  }),
);

/** A longer list is the result of a read. Its elements say nothing about which of them the violation concerns. */
const MAX_ARGUMENTS = 4;
const MAX_DEPTH = 4;
const MAX_EVENTS = 100;

/** Derives what a violation is about from its checker, its accounts and its events. `related` share its diagram. */
export function findFocus(
  history: History,
  checker: string,
  violation: Violation,
  related: readonly Violation[],
): Focus {
  const rows = [violation, ...related].flatMap((one) => [...witnessRowsOf(one)].slice(-MAX_EVENTS));
  const invocations = rows.flatMap((row) =>
    kindNameAt(history, row).startsWith('client ') && history.ref[row]! >= 0 ? [history.ref[row]!] : [],
  );
  const bodies = [...rows, ...invocations].map((row) => history.body(row));
  const listField = (name: string) => new Set(bodies.flatMap((body) => (name in body ? [String(body[name])] : [])));
  const hasSeveralEpochs = listField('ballot').size > 1 || listField('term').size > 1;
  const isElection = hasSeveralEpochs || rows.some((row) => history.kind[row] === history.kindOf('node', 'lead'));
  const { noise } = fieldUsageOf(history);
  // A random ID is worth showing if a client or a node's event has it too, but not for being in a cited message.
  const cited = [...rows, ...invocations].map((row, i) =>
    isBetweenNodes(history, findCarrier(history, row))
      ? Object.entries(bodies[i]!).flatMap(([name, value]) => (noise.has(name) ? [] : [value]))
      : Object.values(bodies[i]!),
  );
  return {
    fields: [
      ...(FIELDS_BY_CHECKER.get(checker) ?? []),
      ...(violation.accounts ? ['legs'] : []),
      ...(isElection ? ['ballot'] : []),
    ],
    accounts: violation.accounts ?? [...listField('account')],
    values: new Set(cited.flat().flatMap((value) => listScalars(value, 1))),
    noise,
    nameAccount: (account) => formatAccount(history, account),
    types: new Set(rows.map((row) => history.type[findCarrier(history, row)]!)),
  };
}

function listScalars(value: unknown, depth: number): unknown[] {
  if (typeof value !== 'object' || value === null) return [value];
  if (depth === MAX_DEPTH || (Array.isArray(value) && value.length > MAX_ARGUMENTS)) return [];
  return Object.values(value).flatMap((element) => listScalars(element, depth + 1));
}
