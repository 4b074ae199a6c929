import type { PromptCommand } from '../../course/prompt.js';

/** The most accounts that one `printbalance` lists. */
export const MAX_PRINTED_ACCOUNTS = 100;

/** The commands of paxos-bank and shard-bank. */
export const CLUSTER_PROMPT_COMMANDS: readonly PromptCommand[] = [
  {
    name: 'send',
    usage: 'send FROM TO AMOUNT',
    description: 'Transfer an amount between two accounts. Also written (FROM, TO, AMOUNT).',
    example: 'send 100 200 5',
  },
  {
    name: 'balance',
    usage: 'balance ACCOUNT [eventual|ryw]',
    description: 'Read a balance through a client request. Also written (ACCOUNT).',
    example: 'balance 100',
  },
  {
    name: 'printbalance',
    usage: 'printbalance ACCOUNT [LAST]',
    description: `Show the last balance that each replica reported, for one account or a range of up to ${MAX_PRINTED_ACCOUNTS}.`,
    example: 'printbalance 100',
  },
  { name: 'printdb', usage: 'printdb', description: 'Show the changed balances at every node.', example: 'printdb' },
  {
    name: 'printdatastore',
    usage: 'printdatastore',
    description: 'Show the transfers that every node has executed, with their ballots.',
    example: 'printdatastore',
  },
  {
    name: 'printlog',
    aliases: ['printlogs'],
    usage: 'printlog',
    description: "Show every node's log.",
    example: 'printlog',
  },
  {
    name: 'printstatus',
    usage: 'printstatus SLOT',
    description: 'Show a log slot at every node: A (accepted), C (committed), E (executed) or X (empty).',
    example: 'printstatus 1',
  },
  {
    name: 'printview',
    usage: 'printview',
    description: 'Show the NEW-VIEW message of every elected leader.',
    example: 'printview',
  },
  {
    name: 'performance',
    aliases: ['perf', 'printperformance', 'getperformance'],
    usage: 'performance',
    description: "Show throughput, latency and every node's counters.",
    example: 'performance',
  },
  {
    name: 'fail',
    aliases: ['f'],
    usage: 'fail NODE',
    description: 'Disconnect a node from all nodes and clients. It keeps running. Also written F(NODE).',
    example: 'fail n3',
  },
  {
    name: 'recover',
    aliases: ['r'],
    usage: 'recover NODE',
    description: 'Reconnect a node. Also written R(NODE).',
    example: 'recover n3',
  },
  {
    name: 'lf',
    usage: 'lf',
    description:
      'Disconnect the leader of the first cluster, until the next "recover" of a node that was not failed by name.',
    example: 'lf',
  },
];

/** The additional commands of a system that can reshard. */
export const RESHARD_PROMPT_COMMANDS: readonly PromptCommand[] = [
  {
    name: 'printreshard',
    usage: 'printreshard',
    description: 'Show the moves that would reduce cross-cluster transfers, as (ACCOUNT, FROM, TO).',
    example: 'printreshard',
  },
  {
    name: 'executereshard',
    usage: 'executereshard',
    description: 'Plan those moves and migrate the accounts.',
    example: 'executereshard',
  },
];
