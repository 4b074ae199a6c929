/**
 * The table that shows, for each operation of a service, its reply and the data that it wrote. An operation that failed or stored
 * nothing also gets a paragraph with the members' last errors, and advice. For example, "book" may get the reply 401, and the
 * advice to log in under `given`, which lists the requests that prepare the service.
 */

import { formatReportedErrorRow } from '../../../../checkers/diagnosis/error-rows.js';
import { findReportedError } from '../../../history/error-table.js';
import { canonicalJson } from '../../../history/json/exact-json.js';
import { maskData, maskReportText } from '../../../history/output-masking.js';
import { unwrapResult } from '../../../history/references.js';
import { splitStamp } from '../../../hosts/sim/stamped-log.js';
import { escapeTerminal } from '../../../report/escape.js';
import { cleanLogLine } from '../../../report/node-log.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { padToWidth, truncateToWidth } from '../../../support/text/display-width.js';
import { joinWithAnd, truncateText } from '../../../support/text/format-text.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { OperationProblem, OperationRow } from '../model/operation-row.js';
import { findLoggedException } from '../report/server-errors.js';

/** A row without secrets, as the table and `--json` show it. */
export interface ShownOperation extends Pick<OperationRow, 'operation' | 'kind' | 'user' | 'after' | 'wrote'> {
  reply: string;
  problem?: {
    summary: string;
    /** The last error of each of the first few members that printed one. */
    errors: MemberError[];
    /** The number of further members that printed an error. Absent if there are none. */
    moreErrors?: number;
    advice: string;
  };
}

interface MemberError {
  member: string;
  text: string;
}

const WIDTHS = { operation: 22, reply: 44 };
const MAX_REPLY_LENGTH = 400;
const MAX_QUOTED_MEMBERS = 3;
const PROBLEM_SUMMARIES = { unsent: 'could not be sent', refused: 'did not succeed', unwritten: 'stored nothing' };

export function showOperation(row: OperationRow): ShownOperation {
  const { operation, kind, user, after, wrote, problem } = row;
  const shown = {
    operation,
    kind,
    ...(user && { user }),
    after,
    reply: formatReply(row),
    wrote: wrote.map(maskReportText),
  };
  if (problem === undefined) return shown;
  const errors = listLastErrors(problem);
  const moreErrors = errors.length - MAX_QUOTED_MEMBERS;
  return {
    ...shown,
    problem: {
      summary: PROBLEM_SUMMARIES[problem.cause],
      errors: errors.slice(0, MAX_QUOTED_MEMBERS),
      ...(moreErrors > 0 && { moreErrors }),
      advice: [problem.deadEnd ?? [], advise(row, problem)].flat().join('. '),
    },
  };
}

function formatReply({ request, problem }: OperationRow): string {
  if (request === undefined) return maskReportText(problem?.why ?? 'none');
  if (!request.isAnswered) return truncateText(maskData(request.reply), MAX_REPLY_LENGTH);
  const { status, result } = request;
  // A reply may report one error, or a list of them.
  const [firstError] = [maskData(findReportedError(result) ?? [])].flat();
  const { message } = Object(firstError);
  // The other fields of a GraphQL error may fill the line with a stack trace.
  if (typeof message === 'string' && (status ?? 0) < 400)
    return truncateText(`${status ?? ''} error: ${message}`.trim(), MAX_REPLY_LENGTH);
  const body = maskData(status !== undefined && 'body' in result ? result.body : unwrapResult(result));
  const text = body === null || typeof body === 'string' ? (body ?? '') : canonicalJson(body);
  return truncateText(`${status ?? ''} ${text}`.trim(), MAX_REPLY_LENGTH);
}

/** Returns the last exception in the output of each member that printed one. */
function listLastErrors({ output }: OperationProblem): MemberError[] {
  return output.flatMap(({ node: member, text }) => {
    const lines = text.split(/\r*\n/).map((line) => splitStamp(line).text);
    const found = findLoggedException(lines, 'last');
    return found
      ? { member, text: cleanLogLine(found.place ? `${found.message} (${found.place})` : found.message) }
      : [];
  });
}

const CHECK_SETUP = 'Check "migrate" and "env", and what the members print.';
const SUPPLY_STATE =
  'List the requests that it needs under "given", or take an ID from an earlier result, as in {from: OPERATION.body.id}.';

function advise({ request, kind }: OperationRow, problem: OperationProblem): string {
  const { cause, exit } = problem;
  if (exit !== undefined) return `${exit}. Its log may say why.`;
  if (request === undefined) return 'Correct the request that supplies its argument, or the path after "from".';
  const { status, result, isAnswered } = request;
  const reportsErrorInBody = isAnswered && (status ?? 0) < 400 && findReportedError(result) !== undefined;
  const errorRow = reportsErrorInBody ? formatReportedErrorRow(result, 'refused') : undefined;
  if (reportsErrorInBody && listLastErrors(problem).length > 0) return CHECK_SETUP;
  if (reportsErrorInBody)
    return `Its reply reports an error. Correct the arguments or the login. ${SUPPLY_STATE}${errorRow ? ` If it is a normal refusal, add "${errorRow}".` : ''}`;
  if (cause === 'unwritten')
    return `${SUPPLY_STATE} Check that the service uses the groups of this file, and that its workers run. If it is not meant to store anything, set "readOnly: true".`;
  if (status === undefined && request.hasTimedOut)
    return 'Check that its worker runs and gets the request. A slow request needs "timeout: 5s".';
  if (status === undefined && !isAnswered) return 'Correct what this names: a placeholder, the port or the subject.';
  if (status === 401 || status === 403)
    return kind === 'given'
      ? 'Create the user earlier in "given" or in "migrate", and send the same name and password in both requests.'
      : 'Log in under "given", and send its token, as in requests: {headers: {Authorization: "Bearer {login.body.token}"}}.';
  if (status === 404) return `Check the path. ${SUPPLY_STATE}`;
  if (status === 405) return 'Check the method.';
  if (status === 400 || status === 415 || status === 422)
    return 'Correct "args" or "body". The body is JSON, unless you set "form: true".';
  if (status === 429) return 'Turn off the rate limit, for example under "env".';
  if (status !== undefined && status >= 502 && status <= 504)
    return 'Check that the server reaches its back end. If it starts slowly, set "ready: {http: /health}".';
  if (status !== undefined && status >= 500) return CHECK_SETUP;
  return `Choose arguments that the service accepts. ${SUPPLY_STATE}`;
}

const OPERATION_HEADING = formatColumns('operation', 'reply', 'wrote');

function formatOperationRow({ operation, kind, user, after, reply, wrote, problem }: ShownOperation): string {
  const name = kind === 'given' ? `${operation} (given${user ? `, ${user}` : ''})` : operation;
  const written = wrote.join(', ') || (problem && kind !== 'read' ? 'NOTHING' : '-');
  return formatColumns(name, reply, after.length > 0 ? `${written} (after ${joinWithAnd(after)})` : written);
}

function formatColumns(name: string, reply: string, wrote: string): string {
  const shownReply = truncateToWidth(escapeTerminal(reply.replace(/\s+/g, ' ')), WIDTHS.reply);
  return `${padToWidth(escapeTerminal(name), WIDTHS.operation)}  ${padToWidth(shownReply, WIDTHS.reply)}  ${escapeTerminal(wrote)}\n`;
}

/** Returns a paragraph for each distinct problem. If `given` has one, the others only follow from it. */
export function formatOperationProblems(rows: readonly ShownOperation[], layout: TextLayout): string {
  const failed = rows.filter(({ problem }) => problem !== undefined);
  const shown = failed.some(({ kind }) => kind === 'given') ? failed.filter(({ kind }) => kind === 'given') : failed;
  const groups = Map.groupBy(shown, ({ reply, problem }) =>
    JSON.stringify([reply, problem!.summary, problem!.errors, problem!.moreErrors]),
  );
  return Array.from(groups.values(), (alike) => {
    const [{ reply, problem }] = alike;
    const names = joinWithAnd(alike.map(({ operation }) => `"${operation}"`));
    const { moreErrors } = problem!;
    const lines = [
      ...wrapText('', 0, `${names} ${problem!.summary}: ${reply}`, layout),
      ...problem!.errors.flatMap(({ member, text }) => wrapText('  ', 4, `${member} printed: ${text}`, layout)),
      ...(moreErrors ? wrapText('  ', 4, `${pluralize(moreErrors, 'more member')} printed an error.`, layout) : []),
      ...wrapText('  ', 2, problem!.advice, layout),
    ];
    return `\n${lines.join('\n')}\n`;
  }).join('');
}

function formatFirstProblem(rows: readonly ShownOperation[], layout: TextLayout): string {
  const [first, ...others] = rows.filter(({ problem }) => problem !== undefined);
  if (first === undefined) return '';
  const more =
    others.length > 0 ? `${pluralize(others.length, 'more operation')} did nothing. --dry-run shows why.\n` : '';
  return `${formatOperationProblems([first], layout).trimStart()}${more}`;
}

/** Prints the table of operations row by row. `finish` explains the rows that did nothing. If `isBrief`, it prints only the first of those. */
export function createOperationTable(print: (text: string) => void, layout: TextLayout, isBrief = false) {
  let rows: ShownOperation[] = [];
  return {
    add(row: ShownOperation): void {
      if (!isBrief) print((rows.length === 0 ? OPERATION_HEADING : '') + formatOperationRow(row));
      rows.push(row);
    },
    finish(): void {
      if (isBrief) print(formatFirstProblem(rows, layout));
      else if (rows.length > 0) print(`${formatOperationProblems(rows, layout)}\n`);
      rows = [];
    },
  };
}
