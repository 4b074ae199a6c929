import { ASKED_MEMBER, HTTP_STATUS } from '../../../src/history/event.js';
import type { MessageSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { findBodyProblem } from './body-schema.js';
import { truncateNodeText } from './exit-summary.js';

/**
 * Maelstrom's clients ignore every message that they do not wait for, and take a malformed reply for an indefinite result.
 * Such messages therefore cause warnings, one for each kind of defect and message type.
 */

/** Examines a node's message to a client. Returns its defect if a client has accepted it as a result nevertheless. */
export type ClientMessageCheck = (row: number, spec: MessageSpec | undefined) => string | undefined;

const STANDARD_FIELDS = ['type', 'msg_id', 'in_reply_to'];
/** Looking for extra fields requires parsing, so it is limited to the first replies of each node and type. */
const REPLIES_SEARCHED = 100;
const MAX_WARNINGS = 10;

export function createClientMessageCheck(findings: FindingsBuilder): ClientMessageCheck {
  const { history } = findings;
  const warned = new Set<string>();
  const replyCounts = new Map<string, number>();
  let accepted: Set<number> | undefined;

  function warnOnce(row: number, defect: string, describe: (message: string) => string): undefined {
    const type = truncateNodeText(history.types[history.type[row]]);
    if (warned.size === MAX_WARNINGS || warned.has(`${defect} ${type}`)) return;
    warned.add(`${defect} ${type}`);
    const to = history.participants[history.to[row]];
    findings.warn(describe(`${nodeAt(history, row)} sent ${to} a message of type "${type}" (event ${row})`));
  }

  function warnOnExtraFields(row: number, { body: schema }: MessageSpec): undefined {
    const key = `${history.process[row]} ${history.type[row]}`;
    const count = replyCounts.get(key) ?? 0;
    if (count === REPLIES_SEARCHED) return;
    replyCounts.set(key, count + 1);
    const { properties = {}, required = [] } = schema as { properties?: object; required?: string[] };
    const isExtra = (field: string) =>
      ![...STANDARD_FIELDS, ASKED_MEMBER, HTTP_STATUS, ...required].includes(field) &&
      !Object.hasOwn(properties, field);
    const extra = Object.keys(history.body(row)).filter(isExtra);
    if (extra.length === 0) return;
    const list = truncateNodeText(extra.join(', '));
    warnOnce(row, 'extra', (message) => `${message} with extra fields (${list}). Maelstrom rejects such a reply`);
  }

  return (row, spec) => {
    const type = history.types[history.type[row]];
    const request = history.ref[row];
    if (request < 0)
      return warnOnce(row, 'stray', (message) => `${message} that replies to no request and was ignored`);
    const requestType = history.types[history.type[request]];
    if (spec === undefined || (type !== 'error' && spec.answers !== requestType))
      return warnOnce(row, 'type', (message) => `${message} in reply to "${requestType}". Expected ${requestType}_ok`);
    const problem = findBodyProblem(findings, row, type, spec.body);
    if (problem === undefined) return type === 'error' ? undefined : warnOnExtraFields(row, spec);
    accepted ??= findAcceptedReplies(history);
    if (accepted.has(row)) return problem;
    return warnOnce(row, 'malformed', (message) => `${message} that is malformed: ${problem}`);
  };
}

/** Returns the replies that completed an operation as `ok`. A client records that right after the delivery. */
function findAcceptedReplies(history: History): Set<number> {
  const { end, ending } = clientOperationsOf(history);
  const completions = new Set(end.filter((_, operation) => ending[operation] === ENDED_OK));
  const deliveries = rowsOfKind(history, 'relay', 'deliver').filter((row) => completions.has(row + 1));
  return new Set(Array.from(deliveries, (row) => history.ref[row]));
}
