import type { LedgerConfig } from '../../../../banks/mutex-ledger/config.js';
import type { LedgerLeg } from '../../../../banks/mutex-ledger/ledger.js';
import { validateTransfer } from '../../../../banks/mutex-ledger/node.js';
import type { LedgerBlock } from '../../../../history/block-hash.js';
import type {
  AssignmentOperation,
  AssignmentPrinter,
  AssignmentReply,
  FinalBalancesByNode,
  ReportedAccounts,
} from '../../course/assignment.js';
import { formatTypedFailure } from '../../course/prompt-line.js';
import { formatDollars, formatShortDollars } from './dollars.js';
import { createMessageLog } from './message-log.js';

/** The arguments of a script's `print` command. */
export const LEDGER_PRINT_TARGETS = ['blockchain', 'balance table', 'message log'] as const;

/**
 * Prints the assignment's output, one string per line. In the assignment each client has its own terminal; here all output
 * goes to one stream. If no client is named, the chain and the table come from the longest chain that any node has
 * reported. Reporting blocks is optional. If no node does, they are printed as unknown, because a table computed from an
 * empty chain would show the initial balances.
 */
export function createLedgerPrinter(config: LedgerConfig, nodes: readonly string[]): AssignmentPrinter {
  const chains = new Map<string, LedgerBlock[]>(nodes.map((node) => [node, []]));
  const log = createMessageLog(nodes);
  /** Whether any transfer has been applied. */
  let hasChanged = false;
  const money = (minor: number) => formatDollars(minor, config.decimals);
  const clientNumber = (node: string) => nodes.indexOf(node) + 1;

  function chainOf(node: string | undefined): LedgerBlock[] {
    if (node !== undefined) return chains.get(node)!;
    return [...chains.values()].reduce((longest, chain) => (chain.length > longest.length ? chain : longest));
  }

  /** Each block has a line of its own, because its hashes are long. An empty chain is an empty line. */
  function formatChain(chain: readonly LedgerBlock[]): string[] {
    const formatBlock = ({ from, to, amount, prev, hash }: LedgerBlock) =>
      `|Client<${clientNumber(from)}> pays Client<${clientNumber(to)}> ${money(amount)}, prev ${prev}, hash ${hash}|`;
    return chain.length === 0 ? [''] : chain.map((block, i) => `${i === 0 ? '' : '-> '}${formatBlock(block)}`);
  }

  function formatChainBalances(chain: readonly LedgerBlock[]): string {
    const table = { ...config.balances };
    for (const { from, to, amount } of chain) {
      table[from]! -= amount;
      table[to]! += amount;
    }
    return formatTable((node) => table[node]!);
  }

  function formatTable(balance: (node: string) => number): string {
    return nodes.map((node) => ` Client ${clientNumber(node)}: ${money(balance(node))}`).join(',');
  }

  /**
   * Formats the final balances of the most up-to-date node. If no node returned them, computes them from the reported
   * blocks.
   */
  function finalTable(finalBalances: FinalBalancesByNode): string[] {
    const changes = (accounts: ReportedAccounts) => nodes.reduce((sum, node) => sum + accounts.get(node)!.version, 0);
    const complete = [...finalBalances.values()].filter((accounts) => nodes.every((node) => accounts.has(node)));
    const [latest] = complete.sort((a, b) => changes(b) - changes(a));
    if (latest !== undefined) return ['Balance Table', formatTable((node) => latest.get(node)!.balance)];
    const chain = chainOf(undefined);
    return chain.length === 0 ? [] : ['Balance Table', formatChainBalances(chain)];
  }

  function formatTransferReply(result: Record<string, unknown>, amount: number): string[] {
    if (result.result === 'refused') {
      const balance = money(result.balance as number);
      return [
        `Balance before: ${balance}`,
        'Cannot perform transaction: Transaction amount is higher than the balance!',
        'Transaction FAILED!',
        `Balance after: ${balance}`,
      ];
    }
    const legs = (result.legs ?? []) as (LedgerLeg | null)[];
    const own = legs.find((leg) => leg?.account === result.account);
    if (own == null) return ['Transaction SUCCESS!'];
    return [
      `Balance before: ${money(own.balance + amount)}`,
      'Transaction SUCCESS!',
      `Balance after: ${money(own.balance)}`,
    ];
  }

  function formatReply({ operation, arguments: args }: AssignmentOperation, result: Record<string, unknown>): string[] {
    if (operation === 'balance') return [`Balance: ${money(result.balance as number)}`];
    return formatTransferReply(result, args.amount as number);
  }

  /** No node may apply an invalid transfer, so its outcome is known even without an answer. */
  function closeIfInvalid(
    { operation, at, arguments: args }: AssignmentOperation,
    reply: AssignmentReply,
  ): AssignmentReply {
    if ('result' in reply || !reply.isOpen || operation !== 'transfer') return reply;
    const transfer = { from: at, to: String(args.to), amount: Number(args.amount), tx: 'any' };
    const why = validateTransfer(transfer, new Map(Object.entries(config.balances)));
    return why === undefined ? reply : { why };
  }

  return {
    onStart: () => nodes.map((node) => `Balance: ${formatShortDollars(config.balances[node]!, config.decimals)}`),
    onEvent(event) {
      log.onEvent(event);
      if (event.v !== 'node' || event.k !== 'block' || event.body === undefined) return;
      const text = typeof event.body === 'string' ? event.body : Buffer.from(event.body).toString();
      chains.get(event.node!)?.push(JSON.parse(text) as LedgerBlock);
    },
    onReply(operation, received) {
      const reply = closeIfInvalid(operation, received);
      if (operation.isTyped && 'why' in reply && (reply.isOpen || operation.operation === 'balance'))
        return [formatTypedFailure(reply, operation.operation === 'transfer')];
      if (!('result' in reply)) return [`Cannot perform transaction: ${reply.why}!`, 'Transaction FAILED!'];
      hasChanged ||= reply.result.result === 'applied';
      return formatReply(operation, reply.result);
    },
    finalOutput: (finalBalances) => [...formatChain(chainOf(undefined)), ...finalTable(finalBalances)],
    print(target, node, _recorded, isTyped) {
      if (target !== 'message log' && hasChanged && chainOf(undefined).length === 0)
        return [`The ${target} is not known: no node has reported a block.`];
      if (target === 'blockchain')
        return isTyped && chainOf(node).length === 0 ? ['The blockchain is empty.'] : formatChain(chainOf(node));
      if (target === 'balance table') return ['Balance Table', formatChainBalances(chainOf(node))];
      return (node === undefined ? nodes : [node]).flatMap((each) => [
        `Client ${clientNumber(each)}`,
        ...log.lines(each),
      ]);
    },
  };
}
