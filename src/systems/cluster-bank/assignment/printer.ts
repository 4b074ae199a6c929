import type { EventLine } from '../../../history/event.js';
import type { Header } from '../../../history/header.js';
import type { AssignmentOperation, AssignmentPrinter, AssignmentReply } from '../../system.js';
import { type ClusterBankConfig, createClusterLookup } from '../config.js';
import { createLogPrinter } from './log-printer.js';
import { createPerformanceMeter } from './performance.js';

/** Prints how many payments of a set were done. */
export const SET_SUMMARY = 'summary';

interface TransferArguments {
  from: string;
  to: string;
  amount: number;
}

/**
 * What the originals print, one line a string. Each node's balances are those that it has reported itself, so that a node that
 * is cut off tells what it holds as well. `letter`: what nodes are called there.
 */
export function createClusterPrinter(nodePrefix: 'n' | 'S') {
  return (config: ClusterBankConfig, nodes: readonly string[], host?: Header['host']): AssignmentPrinter => {
    const { groups, initialBalance } = config;
    const clusterOf = createClusterLookup(config);
    /** By node and item; a node that comes back tells all again. */
    const balances = new Map<string, Map<string, number>>(nodes.map((node) => [node, new Map()]));
    const logs = createLogPrinter(config, nodePrefix);
    const performance = createPerformanceMeter();
    /** Payments of this set. */
    let counts = { done: 0, failed: 0, queued: 0 };
    const displayName = (node: string) => nodePrefix + node.slice(1);

    function formatTransferResult({ from, to, amount }: TransferArguments, answer: AssignmentReply): string {
      const isCrossCluster = clusterOf(from) !== clusterOf(to);
      const text = `${from}→${to}: ${amount}${isCrossCluster ? ' (cross)' : ''}`;
      if ('why' in answer && answer.isOpen) {
        counts.queued++;
        return `… ${text} - Queued: ${answer.why}`;
      }
      if ('result' in answer && answer.result.result === 'applied') {
        counts.done++;
        return `✓ ${text}`;
      }
      counts.failed++;
      return `✗ ${text} - ${'result' in answer ? 'Insufficient balance' : answer.why}`;
    }

    function formatBalances(account: string): string[] {
      const holders = groups[clusterOf(account) ?? '']?.nodes ?? [];
      const balanceTexts = holders.map(
        (node) => `${displayName(node)} : ${balances.get(node)!.get(account) ?? initialBalance}`,
      );
      return holders.length === 0
        ? [`there is no item ${account}`]
        : nodePrefix === 'S'
          ? balanceTexts
          : [balanceTexts.join(', ')];
    }

    function formatDatabase(): string[] {
      return Object.values(groups).flatMap((group, i) => [
        `Cluster ${i + 1}`,
        ...group.nodes.map((node) => {
          const changed = [...balances.get(node)!].filter(([, balance]) => balance !== initialBalance);
          const pairs = changed
            .sort(([a], [b]) => Number(a) - Number(b))
            .map(([account, balance]) => `${account}=${balance}`);
          return `  Node ${node.slice(1)}: ${pairs.join(', ') || '(No modified items)'}`;
        }),
      ]);
    }

    function formatPrint(name: string, argument: string): string[] | undefined {
      switch (name) {
        case 'PrintBalance':
          return formatBalances(argument);
        case 'PrintDB':
          return formatDatabase();
        case 'PrintDatastore':
          return logs.datastore();
        case 'PrintLog':
          return logs.entries();
        case 'PrintView':
          return logs.views();
        case 'PrintStatus':
          return logs.status(Number(argument));
        case 'Performance':
          return [...(host === 'sim' ? ['  in simulated time'] : []), ...performance.lines()];
        default:
          return undefined;
      }
    }

    return {
      onStart: () => [],
      onEvent(event: EventLine, time = 0) {
        performance.observe(event, time);
        logs.observe(event);
        if (event.v !== 'node' || event.k !== 'post') return;
        const { account, balance } = JSON.parse(String(event.body)) as Record<string, unknown>;
        balances.get(event.node!)!.set(String(account), Number(balance));
      },
      onReply({ operation, arguments: args }: AssignmentOperation, answer) {
        if (operation === 'transfer') return [formatTransferResult(args as unknown as TransferArguments, answer)];
        const suffix = 'result' in answer ? ` = ${answer.result.balance}` : `: ${answer.why}`;
        return [`Balance(${args.account})${suffix}`];
      },
      finalOutput: () => [],
      print(command) {
        if (command === SET_SUMMARY) {
          const { done, failed, queued } = counts;
          counts = { done: 0, failed: 0, queued: 0 };
          return [`${done} done, ${failed} failed${queued === 0 ? '' : `, ${queued} queued`}`];
        }
        const [, name = '', argument = ''] = /^(\w+)(?:\((\w+)\))?$/.exec(command) ?? [];
        const lines = formatPrint(name, argument);
        return lines === undefined ? [command] : [command, ...lines];
      },
    };
  };
}
