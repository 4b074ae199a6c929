import { harnessOf } from '../../../src/history/event.js';
import type { Header } from '../../../src/history/header.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { sum } from '../../../src/support/numbers.js';
import { pluralize } from '../../../src/support/text/pluralize.js';
import type { FindingsBuilder } from '../../base/findings.js';
import { whyNoFinalState } from '../../evidence/faults/preconditions.js';
import {
  firstEntryFrom,
  formatLogClient,
  formatLogMessage,
  logCallStep,
  type ObservedLog,
  observationStep,
} from './logs.js';
import { type LogCall, type LogOffset, type LogOperations, maxLogOffset } from './operations.js';

/**
 * Checks that every message can be polled in the end. A poll may be stale and may leave keys out, so only a final poll
 * that returns nothing at all shows that a node lacks a message. Otherwise an unread message leaves the rule unchecked.
 */
export function checkFinalPolls(
  operations: LogOperations,
  logs: ReadonlyMap<string, ObservedLog>,
  findings: FindingsBuilder,
): void {
  const { history } = findings;
  const { polls, tokens } = operations;
  const obstacle = history.header.nodes.length > 0 ? whyNoFinalState(history) : undefined;
  if (obstacle !== undefined) {
    findings.unjudged('unseen', ...obstacle);
    return;
  }
  let isViolated = false;
  for (const poll of polls) {
    if (!poll.isFinal || poll.entries.size > 0) continue;
    for (const [key, from] of poll.from) {
      const unseen = firstEntryFrom(logs.get(key), from);
      if (unseen === undefined || unseen.call.end > poll.invoke) continue;
      if (!addIfAbsent(findings.reportedKeys, `unseen ${poll.node ?? ''} ${key}`)) continue;
      isViolated = true;
      findings.lazyViolation('unseen', () => [
        `${formatLogMessage(tokens, unseen.message)} at offset ${unseen.offset} of key ${key} was ${unseen.by === 'send' ? 'acknowledged' : 'polled'}, but the final poll by ${formatLogClient(poll)} from offset ${from} returned nothing.`,
        observationStep(tokens, unseen),
        logCallStep(poll, `polls key ${key} from offset ${from} and receives nothing`),
      ]);
    }
  }
  if (isViolated) return;
  const [unlogged] = operations.unloggedFinalPolls;
  if (unlogged !== undefined && polls.every(({ invoke }) => invoke < unlogged.invoke)) {
    const count = sum([...logs.values()].map(({ entries, polledOffsets }) => entries.length - polledOffsets.size));
    if (count > 0)
      findings.unjudged(
        'unseen',
        'ambiguous',
        `${pluralize(count, 'acknowledged message was', 'acknowledged messages were')} never polled, but the log omits the results of the final polls`,
        'unstated-assumption',
      );
    return;
  }
  const gap = findUnpolledMessage(logs) ?? findUnreadNode(operations, history.header);
  if (gap !== undefined) findings.unjudged('unseen', 'ambiguous', gap);
}

function findUnpolledMessage(logs: ReadonlyMap<string, ObservedLog>): string | undefined {
  for (const [key, { entries, polledOffsets }] of logs) {
    const unpolled = entries.find(({ offset }) => !polledOffsets.has(offset));
    if (unpolled !== undefined) return `the polls ended before they reached offset ${unpolled.offset} of key ${key}`;
  }
  return undefined;
}

/** In a run, the harness must have read every node up to the last acknowledged message. */
function findUnreadNode(
  { sends, polls, failedPolls, indefinitePolls }: LogOperations,
  header: Header,
): string | undefined {
  const harness = harnessOf(header);
  const polledNodes = (calls: readonly LogCall[]) =>
    new Set(calls.filter(({ client }) => client === harness).map(({ node }) => node));
  const refusing = polledNodes(failedPolls);
  const others = polledNodes([...polls, ...indefinitePolls]);
  const reached = new Map<string | undefined, Map<string, LogOffset>>();
  for (const { client, node, entries } of polls) {
    if (client !== harness) continue;
    const ofNode = reached.getOrInsertComputed(node, () => new Map<string, LogOffset>());
    for (const [key, pairs] of entries) ofNode.set(key, maxLogOffset(pairs.at(-1)![0], ofNode.get(key)));
  }
  for (const node of header.nodes) {
    // In some designs only the leader serves polls.
    if (refusing.has(node) && !others.has(node) && reached.size > 0) continue;
    const unread = sends.find(({ key, offset }) => (offset ?? -Infinity) > (reached.get(node)?.get(key) ?? -Infinity));
    if (unread !== undefined)
      return `the final polls of ${node} ended before they reached offset ${unread.offset} of key ${unread.key}`;
  }
  return undefined;
}
