import type { History } from '../../../src/history/history.js';
import { type Checker, type Findings, safetyRules } from '../../base/checker.js';
import { createFindings, unsupportedFindings } from '../../base/findings.js';
import { checkCommittedOffsets } from './commits.js';
import { checkLogContents } from './contents.js';
import { checkFinalPolls } from './final-polls.js';
import { collectLogs } from './logs.js';
import { checkLostCommits } from './lost-commits.js';
import { readLogOperations } from './operations.js';
import { checkPollOrder, checkSendOrder } from './order.js';

/**
 * Checks append-only logs in the style of Kafka, one per key. Offsets may start anywhere and have gaps. A poll may be
 * stale, return any number of messages and leave keys out. There is no search: each returned message costs one lookup.
 */
export const messageLog: Checker = {
  name: 'message-log',
  says: 'a Kafka-style log gives each message one offset, and polls return all messages in order',
  rules: safetyRules({
    duplicate: 'a message that was sent once has only one offset',
    'inconsistent-offsets': 'all sends and polls agree on the message at an offset',
    'lost-write': 'an acknowledged message is returned by some poll, if a poll reads past its offset',
    unseen: 'the final polls of every node reach each message that was acknowledged or polled',
    'failed-send': 'no poll returns a message whose send failed (G1a)',
    unexpected: 'a poll returns only messages that a client has sent to that key',
    'poll-skip': 'a poll leaves out no message between the requested offset and the last one that it returns',
    'nonmonotonic-poll': 'a poll returns increasing offsets, none of them below the requested one',
    'nonmonotonic-send': "one client's sends to a key get increasing offsets",
    'committed-ahead': 'a listed committed offset is not past a message that no client has committed',
    'lost-commit':
      'with the option durableCommits: a listing reflects the commits that were acknowledged before it began',
  }),
  options: {
    type: 'object',
    additionalProperties: false,
    properties: {
      durableCommits: {
        description: 'Check the rule lost-commit. By default, listed offsets may be stale or missing, as in Maelstrom.',
        type: 'boolean',
      },
    },
  },
  needs: { messages: 'a message that a poll returned' },
  evidence: 'the test ended by polling every key from offset 0 until it had seen every message',
  check,
};

const { 'lost-commit': _optional, ...defaultRules } = messageLog.rules;
/** The rules that need no option. */
export const DEFAULT_LOG_RULES = defaultRules;

function check(history: History, { durableCommits }: Record<string, unknown>): Findings {
  const rules = durableCommits === true ? messageLog.rules : DEFAULT_LOG_RULES;
  const operations = readLogOperations(history);
  const { sends, polls, listings, malformed } = operations;
  if (sends.length === 0 && polls.length === 0 && malformed === undefined)
    return unsupportedFindings({ ...messageLog, rules }, 'the history has no sends and polls');
  const findings = createFindings(history);
  const logs = collectLogs(operations);
  checkLogContents(operations, logs, findings);
  checkSendOrder(operations, findings);
  checkPollOrder(operations, logs, findings);
  if (malformed === undefined) {
    checkCommittedOffsets(operations, logs, findings);
    if (durableCommits === true) checkLostCommits(operations, findings);
    checkFinalPolls(operations, logs, findings);
  } else findings.unjudged(Object.keys(rules), 'incomplete-history', malformed);
  const messages = [...logs.values()].reduce((sum, { polledOffsets }) => sum + polledOffsets.size, 0);
  return findings.done({
    keys: logs.size,
    messages,
    sends: sends.length,
    polls: polls.length,
    listings: listings.filter(({ offsets }) => offsets.size > 0).length,
  });
}
