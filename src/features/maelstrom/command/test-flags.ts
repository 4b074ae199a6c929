import { type Command, Option } from 'commander';
import { TOPOLOGY_NAMES } from '../workloads/topology.js';

/** The flags of `maelstrom test`, as typed. */
export interface MaelstromFlags {
  bin?: string;
  workload: string;
  nodeCount?: string;
  node?: string[];
  nodes?: string;
  nodesFile?: string;
  concurrency?: string;
  timeLimit: string;
  testCount: string;
  rate: string;
  latency: string;
  latencyDist: 'constant' | 'uniform' | 'exponential';
  nemesis?: string;
  nemesisInterval: string;
  topology?: string;
  availability?: string;
  consistencyModels?: string;
  keyCount?: string;
  maxTxnLength?: string;
  maxWritesPerKey?: string;
  logStderr?: boolean;
  logNetSend?: boolean;
  logNetRecv?: boolean;
}

/** Maelstrom inherits these from Jepsen. They concern SSH and Jepsen's own log, and scripts sometimes pass them. */
const IGNORED_FLAGS = [
  '--username <user>',
  '--password <password>',
  '--ssh-private-key <file>',
  '--strict-host-key-checking',
  '--no-ssh',
  '--leave-db-running',
  '--logging-json',
];

export function addMaelstromFlags(command: Command): Command {
  const collect = (id: string, previous: string[] = []): string[] => [...previous, id];
  command
    .option('--bin <file>', 'the executable that runs a node, or the folder of a Go package (required)')
    .option('-w, --workload <name>', 'the workload to run', 'lin-kv')
    .option('--node-count <N>', 'run this many nodes, named from n0 (default: five nodes, n1 to n5)')
    .option('--nodes <ids>', 'the ids of the nodes, separated by commas; --node-count overrides them')
    .option('-n, --node <id>', 'the id of one node (repeatable)', collect)
    .option('--nodes-file <file>', 'a file with one node id per line')
    .option('--concurrency <N>', 'the number of clients, or a number per node such as 2n (default: 1n; lin-kv: 2n)')
    .option('--time-limit <seconds>', 'how long the clients run', '60')
    .option('--test-count <N>', 'repeat the test with consecutive seeds, until one is not valid', '1')
    .option('--rate <N>', 'operations per second over all clients', '5')
    .option('--latency <ms>', 'the mean latency of messages between servers', '0')
    .addOption(
      new Option('--latency-dist <name>', 'the distribution of latencies')
        .choices(['constant', 'uniform', 'exponential'])
        .default('constant'),
    )
    .option(
      '--nemesis <faults>',
      'faults to inject, separated by commas: partition, kill, pause, duplicate, loss, delay, reorder and others',
    )
    .option('--nemesis-interval <seconds>', 'the mean time between injecting and healing a fault', '10')
    .addOption(
      new Option('--topology <name>', 'for broadcast: the neighbors that nodes are offered (default: grid)').choices(
        TOPOLOGY_NAMES,
      ),
    )
    .option('--availability <share>', 'the share of operations that must succeed: total, or a number from 0 to 1')
    .option(
      '--consistency-models <models>',
      'for transactions: the models to check, separated by commas (default: strict-serializable)',
    )
    .option('--key-count <N>', 'the number of keys in use at a time (default for transactions: 10)')
    .option('--max-txn-length <N>', 'the maximum number of reads and writes in a transaction (default: 4)')
    .option(
      '--max-writes-per-key <N>',
      'the number of writes after which a key is replaced (default for transactions: 16)',
    )
    .option('--log-stderr', 'after each test, print what the nodes wrote to stderr')
    .option('--log-net-send', 'after each test, print every message that was sent')
    .option('--log-net-recv', 'after each test, print every message that was received');
  for (const flag of IGNORED_FLAGS) command.addOption(new Option(flag, 'has no effect').hideHelp());
  return command;
}
