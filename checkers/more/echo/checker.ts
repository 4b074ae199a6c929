import type { History } from '../../../src/history/history.js';
import { createTokenTable } from '../../../src/history/transactions/tokens.js';
import { truncateText } from '../../../src/support/text/format-text.js';
import { type Checker, type Findings, livenessRules, safetyRules } from '../../base/checker.js';
import { createFindings, step, unsupportedFindings } from '../../base/findings.js';
import { clientOperationsOf, ENDED_OK } from '../../evidence/calls/operations.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { nodeAt } from '../../evidence/events/incarnations.js';
import { hasOccurred } from '../../evidence/faults/observed-conditions.js';
import { tokenOfJson } from '../../evidence/workloads/recorded.js';

/** Checks an echo server: `{"do":"echo","echo":X}` must return `{"echo":X}`. */
export const echo: Checker = {
  name: 'echo',
  says: 'an echo server returns every value unchanged',
  rules: {
    ...safetyRules({ mismatch: 'a reply has the same value as its request' }),
    ...livenessRules({ missing: 'every request succeeds, unless the run has faults other than partitions' }),
  },
  needs: { replies: 'a reply to an echo request' },
  check,
};

function check(history: History): Findings {
  const { count, invoke, end, ending, args, result } = clientOperationsOf(history);
  const requests = Array.from({ length: count }, (_, i) => i).filter((i) => args(i).do === 'echo');
  if (requests.length === 0) return unsupportedFindings(echo, 'the history has no echo requests');
  const findings = createFindings(history);
  const tokens = createTokenTable();
  const mayMissReplies = hasFaultsBeyondPartitions(history);
  let replies = 0;
  for (const i of requests) {
    const sent = args(i).echo;
    const returned = result(i).echo;
    const client = nodeAt(history, invoke[i]);
    const request = () => `${client} sent ${quote(sent)} to ${args(i).at ?? 'a node'}`;
    const steps = () => step(`${client} requests an echo`, invoke[i], end[i]);
    if (ending[i] === ENDED_OK) {
      replies++;
      if (Object.is(tokenOfJson(tokens, sent), tokenOfJson(tokens, returned))) continue;
      const value = returned === undefined ? 'no "echo" field' : quote(returned);
      findings.lazyViolation('mismatch', () => [`${request()}, but the reply had ${value}.`, steps()]);
    } else if (end[i] >= 0 && !mayMissReplies) {
      const why = history.why(end[i]) || 'no reason recorded';
      findings.lazyViolation('missing', () => [`${request()}, but got no echo (${why}).`, steps()]);
    }
  }
  return findings.done({ replies });
}

const MAX_QUOTED_LENGTH = 80;

function quote(value: unknown): string {
  return truncateText(JSON.stringify(value ?? null), MAX_QUOTED_LENGTH, '...');
}

/** Clients reach every node during a partition. */
function hasFaultsBeyondPartitions(history: History): boolean {
  const begun = rowsOfKind(history, 'fault', 'begin');
  return hasOccurred(history, 'crashes') || begun.some((row) => history.body(row).name !== 'partition');
}
