import type { History } from '../../../src/history/history.js';
import { inOwnWords, isSessionCheck, ownNameAt } from '../../../src/history/meaning.js';
import { readSessionToken } from '../../../src/history/meaning-results.js';
import type { Checker, Findings } from '../../base/checker.js';
import { isOpenBank } from '../../evidence/calls/open-bank.js';
import { clientOperationsOf } from '../../evidence/calls/operations.js';
import { clientRepliesOf } from '../../evidence/calls/replies.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { reinterpret } from './unread-fields.js';

/**
 * Mistakes in a system file that only a run can show, because they make a correct system violate a rule. Each function
 * here returns the key to fix, or undefined if its mistake does not explain the violations.
 */

interface FailedCheck {
  checker: Checker;
  history: History;
  findings: Findings;
  /** Runs the checker on another reading of the history. */
  check(history: History): Findings;
}

export function findFileMistake(failed: FailedCheck): string | undefined {
  return findUnusedSession(failed) ?? findUnreadSnapshotName(failed) ?? findReversedTransfer(failed);
}

/** Without its token, a node cannot know what a client has seen. Serializability includes the order of each session. */
function findUnusedSession({ checker, history }: FailedCheck): string | undefined {
  const { spec } = history.header;
  const { sessionField: field, definedAt } = spec;
  const needsToken = isSessionCheck(spec, checker.name) || checker.name === 'serializability';
  if (field === undefined || !needsToken) return undefined;
  const recorded = inOwnWords(history);
  const replies = clientRepliesOf(recorded);
  if (replies.length === 0 || replies.some(({ row }) => readSessionToken(recorded.body(row), field) !== undefined))
    return undefined;
  return `${definedAt!.session}: no reply has the field "${field}", so clients never sent a session token. Name the right field in "session"`;
}

/** The fields of a recording that cannot be its name. */
const RECORD_FIELDS = ['kind', 'balance', 'account', 'clock', 'vclock'];

/** Snapshots without names are numbered in each node's order, which is wrong if concurrent ones overtake each other. */
function findUnreadSnapshotName({ checker, history, findings, check }: FailedCheck): string | undefined {
  const { snapshots, definedAt } = history.header.spec;
  if (checker.name !== 'snapshot-consistency' || snapshots?.record === undefined) return undefined;
  const { record, channel, marker = '' } = snapshots;
  const records = [...rowsOfKind(history, 'node', record)];
  const markers = rowsOfKind(history, 'relay', 'send').filter((row) => history.types[history.type[row]] === marker);
  const parts = [
    { key: `events.${record}`, rows: records },
    { key: `events.${channel}`, rows: [...rowsOfKind(history, 'node', channel)] },
    { key: `messages.${marker}`, rows: [...markers] },
  ];
  const unnamed = parts.filter(({ rows }) => rows.length > 0 && history.body(rows[0]).snapshot === undefined);
  if (unnamed.length === 0 || records.length === 0) return undefined;
  const textAt = (row: number, field: string) => JSON.stringify(history.body(row)[field]);
  const listFields = (row: number) => Object.keys(history.body(row)).filter((one) => !RECORD_FIELDS.includes(one));
  // Try each field of a recording as the name. The other events must have a field with those values, and the check must then pass.
  for (const candidate of listFields(records[0])) {
    // A node records once for each snapshot.
    if (new Set(records.map((row) => `${nodeAt(history, row)} ${textAt(row, candidate)}`)).size < records.length)
      continue;
    const names = new Set(records.map((row) => textAt(row, candidate)));
    const findName = (rows: number[]) =>
      [candidate, ...listFields(rows[0])].find((field) => rows.every((row) => names.has(textAt(row, field))));
    const fields = unnamed.map(({ rows }) => findName(rows));
    if (fields.includes(undefined)) continue;
    const bodies = unnamed.flatMap(({ rows }, i) =>
      rows.map((row): [number, Record<string, unknown>] => [row, { snapshot: history.body(row)[fields[i]!] }]),
    );
    const { violations, counts } = check(reinterpret(history, [{ bodies, failures: [] }]));
    if (violations.length > 0 || !(counts.snapshots >= Math.max(1, findings.counts.snapshots))) continue;
    const renames = unnamed.map(({ key }, i) => `${key}.rename.snapshot: ${fields[i]}`).join(', ');
    return `${definedAt!.snapshots}: no check reads the field "${fields[0]}". If it names the snapshot, the history has no violation. In that case, set ${renames}`;
  }
  return undefined;
}

/** Only the user knows which of two own names is the payer. The checks' names leave no such doubt. */
function findReversedTransfer({ history, check }: FailedCheck): string | undefined {
  if (!isOpenBank(history.header)) return undefined;
  const { spec } = history.header;
  const operations = Object.entries(spec.meanings?.operations ?? {});
  for (const [name, { means = name, rename }] of operations) {
    const { from, to } = rename ?? {};
    if (means !== 'transfer' || from === undefined || to === undefined) continue;
    const { invoke, args } = clientOperationsOf(history);
    const bodies = [...invoke].flatMap((row, i): [number, Record<string, unknown>][] =>
      ownNameAt(history, row) === name ? [[row, { from: args(i).to, to: args(i).from }]] : [],
    );
    if (bodies.length < MIN_REVERSED_TRANSFERS) continue;
    const { violations, unjudged = [] } = check(reinterpret(history, [{ bodies, failures: [] }]));
    // A wrong direction also leaves most rules undecided, which is no evidence for it.
    if (violations.length > 0 || unjudged.length > 0) continue;
    return `${spec.definedAt![`operations.${name}`]}: if "${name}" moves money from "${to}" to "${from}", the history has no violation. In that case, exchange "from" and "to" in operations.${name}.rename. Otherwise the nodes move it the wrong way`;
  }
  return undefined;
}

/** A few transfers may fit the opposite direction by chance, such as two that overdraw the same account. */
const MIN_REVERSED_TRANSFERS = 10;
