import type { SnapshotBankConfig } from '../../../../banks/snapshot-bank/config.js';
import type { AssignmentOperation, AssignmentPrinter } from '../../course/assignment.js';
import { formatTypedFailure } from '../../course/prompt-line.js';

interface Collected {
  balance: number;
  channels: readonly ({ from: string; amount: number } | null)[] | undefined;
}

/**
 * Prints the assignment's output, one string per line. Successful commands print nothing, except for receives and
 * snapshots.
 */
export function createSnapshotPrinter({ labels }: SnapshotBankConfig, nodes: readonly string[]): AssignmentPrinter {
  const collected = new Map<string, Map<string, Collected>>();
  let last: Map<string, Collected> | undefined;
  const label = (node: string) => labels[node]!;
  const inOrder = [...nodes].sort((a, b) => label(a) - label(b));

  function formatReceipt({ from, message, amount }: Record<string, unknown>): string {
    return `${label(from as string)} ${message} ${message === 'Transfer' ? amount : -1}`;
  }

  function collect(at: string, { snapshot, balance, channels }: Record<string, unknown>): void {
    const name = snapshot as string;
    if (!collected.has(name)) collected.set(name, new Map());
    last = collected.get(name)!;
    last.set(at, { balance, channels } as Collected);
  }

  function formatReply({ at, operation }: AssignmentOperation, result: Record<string, unknown>): string[] {
    switch (operation) {
      case 'send':
        return result.result === 'refused' ? ['ERR_SEND'] : [];
      case 'receive':
        return [formatReceipt(result)];
      case 'balance':
        return [`node ${label(at)} = ${result.balance}`];
      case 'snapshot':
        return [`Started by Node ${label(at)}`];
      case 'collect':
        collect(at, result);
        return [];
      default:
        return [];
    }
  }

  /** Nodes whose snapshot was not complete are omitted. */
  function formatSnapshot(): string[] {
    const states: string[] = [];
    const channels: string[] = [];
    for (const node of inOrder) {
      const part = last?.get(node);
      if (part === undefined) continue;
      states.push(`node ${label(node)} = ${part.balance}`);
    }
    for (const from of inOrder) {
      for (const to of inOrder) {
        const channel = last?.get(to)?.channels?.find((entry) => entry?.from === from);
        if (channel != null) channels.push(`channel (${label(from)} -> ${label(to)}) = ${channel.amount}`);
      }
    }
    return ['---Node states', ...states, '---Channel states', ...channels];
  }

  return {
    onStart: () => [],
    onEvent() {},
    onReply(operation, reply) {
      if ('result' in reply) return formatReply(operation, reply.result);
      if (!operation.isTyped) return [];
      // Otherwise PrintSnapshot would show the previous snapshot if no node has completed this one.
      if (operation.operation === 'collect') last = collected.get(operation.arguments.snapshot as string);
      return [`Node ${label(operation.at)}: ${formatTypedFailure(reply, operation.operation === 'send')}`];
    },
    finalOutput: () => [],
    print: formatSnapshot,
  };
}
