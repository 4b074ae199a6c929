import {
  type ClusterBankConfig,
  createClusterLookup,
  createRequestValidator,
} from '../../../../banks/common/cluster/config.js';
import { displayNameOfAccount } from '../../../../history/account-names.js';
import type { EventLine } from '../../../../history/event.js';
import type { Header } from '../../../../history/header.js';
import type {
  AssignmentOperation,
  AssignmentPrinter,
  AssignmentReply,
  RecordedEvents,
} from '../../course/assignment.js';
import { createLateCommitTracker } from './late-commits.js';
import { createLogPrinter } from './log-printer.js';
import { createPerformanceMeter, formatCountersPerNode } from './performance.js';
import { createReshardPrinter } from './reshard-printer.js';

/** The internal print command that lists what the last resharding moved. */
export const EXECUTE_RESHARD = 'ExecuteReshard';
/** The internal print command that prints a set's counts of done, failed and queued transfers. */
export const SET_SUMMARY = 'summary';

interface TransferArguments {
  from: string;
  to: string;
  amount: number;
}

/**
 * Prints what the assignment's program would print. Balances come from each node's own `post` events, so they are
 * available for disconnected nodes too. `nodePrefix` is the letter that starts node names in the assignment.
 */
export function createClusterPrinter(nodePrefix: 'n' | 'S') {
  return (config: ClusterBankConfig, nodes: readonly string[], host?: Header['host']): AssignmentPrinter => {
    const { groups, initialBalance } = config;
    const initialClusterOf = createClusterLookup(config);
    const { checkTransfer } = createRequestValidator(nodes[0], config);
    const resharding = createReshardPrinter(config);
    const clusterOf = resharding.ownerOf;
    /** Keyed by node and account. A restarted node reports all of its changes again. Null if given away. */
    const balances = new Map<string, Map<string, number | null>>(nodes.map((node) => [node, new Map()]));
    const accountName = (account: string) => displayNameOfAccount(config, account);
    const logs = createLogPrinter(config, nodePrefix, clusterOf, accountName);
    const lateCommits = createLateCommitTracker(accountName);
    const meter = createPerformanceMeter();
    /** The transfers of the current set. */
    let counts = { done: 0, failed: 0, queued: 0 };
    const displayName = (node: string) => nodePrefix + node.slice(1);

    /** Replaces a client's last error with the real obstacle, if the input shows it. */
    function explainFailure(request: AssignmentOperation, reply: AssignmentReply): AssignmentReply {
      if ('result' in reply) return reply;
      const { operation, arguments: args, noQuorumAt } = request;
      // A client that got no answer from some node leaves the outcome open, but no node may apply an invalid transfer.
      const invalid = operation === 'transfer' ? checkTransfer({ ...args, tx: 'any' }) : undefined;
      if (invalid !== undefined) return { why: invalid };
      if (reply.isOpen && noQuorumAt !== undefined)
        return { ...reply, why: `the cluster of ${displayName(noQuorumAt)} has no majority` };
      return reply;
    }

    function formatTransferResult({ from, to, amount }: TransferArguments, reply: AssignmentReply): string {
      const isCrossCluster = clusterOf(from) !== clusterOf(to);
      const text = `${accountName(from)}→${accountName(to)}: ${amount}${isCrossCluster ? ' (cross)' : ''}`;
      if ('why' in reply && reply.isOpen) {
        counts.queued++;
        return `… ${text} - Queued: ${reply.why}`;
      }
      if ('result' in reply && reply.result.result === 'applied') {
        counts.done++;
        return `✓ ${text}`;
      }
      counts.failed++;
      return `✗ ${text} - ${'result' in reply ? 'Insufficient balance' : reply.why}`;
    }

    /** Returns null if the account has not reached the node's replica, or has left it. */
    function balanceAt(node: string, account: string): number | null {
      const reported = balances.get(node)!.get(account);
      if (reported !== undefined) return reported;
      return groups[initialClusterOf(account) ?? '']?.nodes.includes(node) === true ? initialBalance : null;
    }

    function formatBalances(account: string): string[] {
      const holders = groups[clusterOf(account) ?? '']?.nodes ?? [];
      const balanceTexts = holders.map((node) => `${displayName(node)} : ${balanceAt(node, account) ?? 'n/a'}`);
      return holders.length === 0
        ? [`there is no account ${accountName(account)}`]
        : nodePrefix === 'S'
          ? balanceTexts
          : [balanceTexts.join(', ')];
    }

    function formatBalanceRange(range: string): string[] {
      const [first, last] = range.split('..').map(Number) as [number, number];
      const accounts = Array.from({ length: last - first + 1 }, (_, i) => String(first + i));
      return accounts.map((account) => `Account ${accountName(account)}: ${formatBalances(account).join(', ')}`);
    }

    function formatDatabase(): string[] {
      return Object.values(groups).flatMap((group, i) => [
        `Cluster ${i + 1}`,
        ...group.nodes.map((node) => {
          const changed = [...balances.get(node)!].filter(([, balance]) => balance !== null);
          const pairs = changed
            .sort(([a], [b]) => Number(a) - Number(b))
            .map(([account, balance]) => `${accountName(account)}=${balance}`);
          return `  Node ${node.slice(1)}: ${pairs.join(', ') || '(No modified items)'}`;
        }),
      ]);
    }

    function formatPrint(name: string, argument: string, recorded?: RecordedEvents): string[] | undefined {
      switch (name) {
        case 'PrintBalance':
          return argument.includes('..') ? formatBalanceRange(argument) : formatBalances(argument);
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
        case 'PrintReshard':
          return resharding.plan();
        case EXECUTE_RESHARD:
          return resharding.outcome();
        case 'Performance':
          return [
            ...(host === 'sim' ? ['  in simulated time'] : []),
            ...meter.lines(),
            ...(recorded === undefined ? [] : formatCountersPerNode(recorded, displayName)),
          ];
        default:
          return undefined;
      }
    }

    function formatCommand(command: string, recorded?: RecordedEvents, isTyped?: boolean): string[] {
      if (command.startsWith('Set ')) counts = { done: 0, failed: 0, queued: 0 };
      if (command === SET_SUMMARY) {
        const { done, failed, queued } = counts;
        return [`${done} done, ${failed} failed${queued === 0 ? '' : `, ${queued} queued`}`];
      }
      const [, name = '', argument = ''] = /^(\w+)(?:\(([\w.]+)\))?$/.exec(command) ?? [];
      const lines = formatPrint(name, argument, recorded);
      if (lines === undefined) return [command];
      const echo = name === 'PrintBalance' ? `${name}(${accountName(argument)})` : command;
      return isTyped ? lines : [echo, ...lines];
    }

    return {
      onStart: () => [],
      onEvent(event: EventLine, time = 0) {
        meter.observe(event, time);
        logs.observe(event);
        lateCommits.observe(event);
        resharding.observe(event);
        if (event.v !== 'node' || (event.k !== 'post' && event.k !== 'move')) return;
        const { account, balance, to } = JSON.parse(String(event.body ?? '{}')) as Record<string, unknown>;
        const hasLeft = event.k === 'move' && groups[String(to)]?.nodes?.includes(event.node!) !== true;
        balances.get(event.node!)!.set(String(account), hasLeft ? null : Number(balance));
      },
      onReply(request, received) {
        const { operation, arguments: args } = request;
        const reply = explainFailure(request, received);
        if (operation === 'transfer') return [formatTransferResult(args as unknown as TransferArguments, reply)];
        const suffix = 'result' in reply ? ` = ${reply.result.balance}` : `: ${reply.why}`;
        return [`Balance(${accountName(String(args.account))})${suffix}`];
      },
      finalOutput: () => [],
      print: (command, _node, recorded, isTyped) => [
        ...lateCommits.takeLines(),
        ...formatCommand(command, recorded, isTyped),
      ],
    };
  };
}
