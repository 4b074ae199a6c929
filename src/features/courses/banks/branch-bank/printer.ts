import { type BranchConfig, JOINT_ACCOUNT } from '../../../../banks/branch-bank/config.js';
import type { AssignmentOperation, AssignmentPrinter, AssignmentReply } from '../../course/assignment.js';
import { formatTypedFailure } from '../../course/prompt-line.js';
import { formatMinorUnits } from '../common/decimal.js';
import { createBranchEventLog } from './event-log.js';

/**
 * Prints the assignment's output: JSON at the end of the run, with one line per entry of the outermost list. Phase 1 has
 * one object per customer, and phase 3 one per event. Phase 2 has three lists: customer events, branch events, and both.
 */
export function createBranchPrinter(config: BranchConfig, nodes: readonly string[]): AssignmentPrinter {
  const assignment = config.original ?? { phase: 1 as const, customers: [], branches: nodes.map((_node, i) => i + 1) };
  const log = createBranchEventLog(assignment, nodes);
  /** Each branch's balance after the last write that it reported. */
  const balances = new Map<string, number>();
  /** Replies as JSON: `received` groups them by customer, and `perEvent` has them in file order. */
  const received = assignment.customers.map((): string[] => []);
  const perEvent: string[] = [];

  function formatResponse({ operation, at }: AssignmentOperation, reply: AssignmentReply): string {
    const branch = assignment.phase === 3 ? `,"branch":${assignment.branches[nodes.indexOf(at)]}` : '';
    return `{"interface":"${operation}"${branch},${formatOutcome(operation, reply)}}`;
  }

  function formatOutcome(operation: string, reply: AssignmentReply): string {
    if (!('result' in reply)) return '"result":"fail"';
    const { result, balance } = reply.result;
    if (operation === 'query') return `"balance":${formatMinorUnits(balance as number, config.decimals)}`;
    return `"result":"${result === 'applied' ? 'success' : 'fail'}"`;
  }

  /** The response as the output lists it. The output has no place for the reason of a failure. */
  function formatTypedReply(operation: AssignmentOperation, reply: AssignmentReply): string {
    return 'result' in reply
      ? formatResponse(operation, reply)
      : formatTypedFailure(reply, operation.operation !== 'query');
  }

  function formatPhase(phase: number): string[] {
    if (phase === 3) return formatList(perEvent);
    if (phase === 1) return formatList(assignment.customers.map((id, index) => formatRecv(id, received[index]!)));
    const lists = [log.customers(), log.branches(), log.all()];
    return lists.flatMap((list) => formatList(list.map((entry) => JSON.stringify(entry))));
  }

  return {
    onStart: () => [],
    onEvent(event) {
      if (assignment.phase === 2) log.onEvent(event);
      if (event.v !== 'node' || event.k !== 'apply' || event.body === undefined) return;
      const text = typeof event.body === 'string' ? event.body : Buffer.from(event.body).toString();
      balances.set(event.node!, (JSON.parse(text) as { balance: number }).balance);
    },
    onReply(operation, reply) {
      if (operation.isTyped) return [formatTypedReply(operation, reply)];
      const index = Number(operation.client?.slice(1)) - 1;
      const response = formatResponse(operation, reply);
      received[index]?.push(response);
      perEvent.push(formatRecv(assignment.customers[index]!, [response]));
      return [];
    },
    finalOutput: (finalBalances) =>
      nodes.flatMap((node, index) => {
        const balance = finalBalances.get(node)?.get(JOINT_ACCOUNT)?.balance ?? balances.get(node);
        if (balance === undefined) return [];
        return [`Branch ${assignment.branches[index] ?? index + 1}: ${formatMinorUnits(balance, config.decimals)}`];
      }),
    print: (target) => formatPhase(Number(target.replace('phase ', ''))),
  };
}

function formatRecv(customer: number, responses: readonly string[]): string {
  return `{"id":${customer},"recv":[${responses.join(',')}]}`;
}

/** Formats a JSON list with one line per entry. */
function formatList(entries: readonly string[]): string[] {
  const last = entries.length - 1;
  if (last < 0) return ['[]'];
  return entries.map((entry, i) => `${i === 0 ? '[' : ''}${entry}${i === last ? ']' : ','}`);
}
