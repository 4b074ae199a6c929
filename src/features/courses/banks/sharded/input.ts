import type {
  AssignmentCommand,
  AssignmentInput,
  AssignmentOperation,
  InputSettings,
} from '../../course/assignment.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import { type InputCommand, type InputReadMode, isReshardCommand, type TransferSet } from './input-parser.js';
import { type InputRules, planInputRuns } from './input-plan.js';
import { EXECUTE_RESHARD, SET_SUMMARY } from './printer.js';
import { createProbePlanner, type InputOperation } from './recovery-probes.js';

/** The differences between the assignment inputs of paxos-bank and shard-bank. */
export interface AssignmentVariant extends InputRules {
  /** The client operation for each read mode. */
  reads: Record<InputReadMode, string>;
  /** The argument of a transfer that names the receiver's contact server, if the system has one. */
  via?: string;
  /** The print commands to run after a set that has none of its own. */
  prints: readonly string[];
}

/** Time for the followers to learn what has been chosen. */
const PROPAGATION_NS = 150e6;
/** Time for the participant of a cross-cluster transfer to release its lock, which it does after the client's reply. */
const UNLOCK_NS = 50e6;
/** Time for a reconnected node to catch up. */
const CATCH_UP_NS = 2e9;
/** Time to elect a new leader. */
const ELECTION_NS = 2e9;
/** Each transfer of a batch needs a client of its own. */
const MAX_BATCH_SIZE = 1000;

/**
 * Returns a function that translates an assignment input into commands to run. Transfers in a set run concurrently if
 * they share no account. One that shares an account waits for the earlier ones, so every run ends with the same
 * balances.
 */
export function createClusterInputReader(
  variant: AssignmentVariant,
): (text: string, file: string, settings?: InputSettings) => AssignmentInput[] {
  return (text, file, settings) =>
    planInputRuns({ text, file }, variant, settings).map(({ bank, sets, notes }) => {
      const { translateSet, translateProbes } = createClusterTranslator(variant, bank);
      const commands = [...sets.flatMap(translateSet), ...translateProbes(sets.at(-1)!)];
      return {
        nodes: bank.nodes,
        config: bank.config,
        commands,
        ...(notes.length > 0 && { warning: notes.join('; ') }),
      };
    });
}

/** Translates the commands of one run, in order. It remembers which nodes are disconnected. */
export function createClusterTranslator(variant: AssignmentVariant, bank: BankLayout) {
  const outages = createOutageTracker(bank);
  const probes = createProbePlanner(bank);
  let hasResharded = false;
  /** Whether a transfer that has been answered may still hold a lock. */
  let mayHoldLock = false;
  return { translateSet, translateCommands, translateProbes, outages };

  /** Returns the unprinted operations that end a run in which the input lets nothing of their kind succeed. */
  function translateProbes(set: TransferSet): AssignmentCommand[] {
    const { line } = set;
    const planned = probes.plan(line);
    if (planned.length === 0) return [];
    return [
      ...outages.startSet(undefined, line),
      { wait: outages.takeSettleTime(), line },
      ...planned.map((probe) => ({ do: { ...operationOf(probe, 'c1', set), isSilent: true as const }, line })),
    ];
  }

  /** Adds the set's heading and summary, and the usual prints if the set has none. */
  function translateSet(set: TransferSet): AssignmentCommand[] {
    const { line } = set;
    const commands = [
      { print: `Set ${set.name}`, line },
      ...outages.startSet(set.live, line),
      ...translateCommands(set),
      { print: SET_SUMMARY, line },
    ];
    if (set.commands.some(({ kind }) => kind === 'print')) return commands;
    return [
      ...commands,
      { wait: outages.takeSettleTime(), line },
      ...variant.prints.map((what) => printOf(what, line)),
    ];
  }

  function translateCommands(set: TransferSet): AssignmentCommand[] {
    return splitIntoBatches(set.commands).flatMap((batch) => translateBatch(batch, set));
  }

  function translateBatch(batch: readonly InputCommand[], set: TransferSet): AssignmentCommand[] {
    const [first] = batch as [InputCommand];
    const { line } = first;
    const unlock = mayHoldLock ? [{ wait: UNLOCK_NS, line }] : [];
    mayHoldLock = batch.some(mayCrossClusters);
    if (first.kind === 'print') {
      return [{ wait: outages.takeSettleTime(), line }, ...batch.flatMap(translatePrint)];
    }
    if (first.kind === 'reshard') {
      hasResharded = true;
      return [
        { wait: outages.takeSettleTime(), line },
        { reshard: { notifyClients: true }, line },
        // The clusters that took no part learn of the moves a little later, and would abort a transfer until then.
        { wait: PROPAGATION_NS, line },
        { print: EXECUTE_RESHARD, line },
      ];
    }
    if (first.kind === 'fail' || first.kind === 'recover') {
      const [letter, apply] = first.kind === 'fail' ? ['F', outages.fail] : ['R', outages.recover];
      const print = first.node === 'leader' ? 'LF' : `${letter}(n${first.node})`;
      // The earlier operations have completed. Wait for the followers to learn of them too.
      return [
        { wait: failsAnotherLeader(first) ? ELECTION_NS : PROPAGATION_NS, line },
        { print, line },
        ...apply(first.node, line),
      ];
    }
    const operations = (batch as InputOperation[]).map((command, i) => {
      const operation = operationOf(command, `c${i + 1}`, set);
      const contacts = [operation.at, String(operation.arguments[variant.via ?? ''])];
      const hasContacts = variant.via === undefined || !contacts.some((node) => outages.failedNodes().has(node));
      const clusters = accountsOfCommand(command).map((account) => clusterIndexOf(account, bank));
      const noQuorumAt = clusters.map(outages.findNodeWithoutQuorum).find((node) => node !== undefined);
      probes.observe(command, hasContacts && noQuorumAt === undefined);
      // An account's cluster after a move is known only during the run.
      return noQuorumAt === undefined || hasResharded ? operation : { ...operation, noQuorumAt };
    });
    return [...unlock, operations.length === 1 ? { do: operations[0]!, line } : { together: operations, line }];
  }

  function mayCrossClusters(command: InputCommand): boolean {
    if (command.kind !== 'transfer') return false;
    return hasResharded || clusterIndexOf(command.from, bank) !== clusterIndexOf(command.to, bank);
  }

  function failsAnotherLeader(command: InputCommand): boolean {
    return command.kind === 'fail' && command.node === 'leader' && outages.isLeaderDown();
  }

  function operationOf(command: InputOperation, client: string, { contacts }: TransferSet): AssignmentOperation {
    const sender = { client, ...(hasResharded && { followsMoves: true }) };
    const contactOf = (account: string) => {
      const cluster = clusterIndexOf(account, bank);
      const contact = contacts?.[cluster];
      return contact === undefined ? outages.liveNodeOf(cluster) : `n${contact}`;
    };
    if (command.kind === 'read') {
      const { account, mode } = command;
      return { ...sender, at: contactOf(account), operation: variant.reads[mode], arguments: { account } };
    }
    const { from, to, amount } = command;
    const via = variant.via === undefined ? {} : { [variant.via]: contactOf(to) };
    return { ...sender, at: contactOf(from), operation: 'transfer', arguments: { from, to, amount, ...via } };
  }
}

function translatePrint(command: InputCommand): AssignmentCommand[] {
  if (command.kind !== 'print') return [];
  const { what, line } = command;
  return [...(isReshardCommand(command) ? [{ reshard: { planOnly: true }, line }] : []), printOf(what, line)];
}

function printOf(print: string, line: number): AssignmentCommand {
  return { print, line, ...(print === 'Performance' && { needsHistory: true }) };
}

/**
 * Groups consecutive transfers that share no account, and consecutive prints. Any other command is a batch of its own.
 */
function splitIntoBatches(commands: readonly InputCommand[]): InputCommand[][] {
  const batches: InputCommand[][] = [];
  const touched = new Set<string>();
  for (const command of commands) {
    const accounts = accountsOfCommand(command);
    const { kind } = command;
    const canJoin = kind === batches.at(-1)?.[0]?.kind && (kind === 'transfer' || kind === 'print');
    if (canJoin && batches.at(-1)!.length < MAX_BATCH_SIZE && !accounts.some((account) => touched.has(account)))
      batches.at(-1)!.push(command);
    else {
      batches.push([command]);
      touched.clear();
    }
    for (const account of accounts) touched.add(account);
  }
  return batches;
}

/**
 * Turns the input's node failures into faults. A failed node keeps running but is disconnected from nodes and clients.
 */
function createOutageTracker({ nodes, config: { clusters } }: BankLayout) {
  /** The name of the fault that disconnects each node. A failed leader's node is not known, so its key is negative. */
  const faultNames = new Map<number, string>();
  let faultCount = 0;
  let hasRecovered = false;
  const size = nodes.length / clusters;
  const membersOf = (cluster: number) => nodes.slice(cluster * size, (cluster + 1) * size);
  const isConnected = (node: string) => !faultNames.has(Number(node.slice(1)));

  function fail(node: number | 'leader', line: number): AssignmentCommand[] {
    if (node !== 'leader' && faultNames.has(node)) return [];
    const as = `away-${++faultCount}`;
    faultNames.set(node === 'leader' ? -faultCount : node, as);
    const isolate = node === 'leader' ? 'leader of g1' : `n${node}`;
    return [{ fault: { partition: { isolate }, clients: true, drop: true }, as, line }];
  }

  /** Recovering a node that was never failed by name recovers a failed leader, which is assumed to be that node. */
  function recover(node: number | 'leader', line: number): AssignmentCommand[] {
    const key = [...faultNames.keys()].find((key) => key === node) ?? [...faultNames.keys()].find((key) => key < 0);
    if (key === undefined) return [];
    const as = faultNames.get(key)!;
    faultNames.delete(key);
    hasRecovered = true;
    return [{ heal: as, line }];
  }

  return {
    fail,
    recover,
    /** Forgets the faults, which the caller has healed. */
    forget(): void {
      faultNames.clear();
      hasRecovered = true;
    },
    /** Returns the nodes that were disconnected by name. */
    failedNodes: () => new Set([...faultNames.keys()].filter((node) => node > 0).map((node) => `n${node}`)),
    isLeaderDown: () => [...faultNames.keys()].some((node) => node < 0),
    startSet(live: readonly number[] | undefined, line: number): AssignmentCommand[] {
      const numbers = nodes.map((_, i) => i + 1);
      const isUp = (node: number) => live === undefined || live.includes(node);
      const recovering = [...faultNames.keys()].filter((node) => node < 0 || isUp(node));
      return [
        ...recovering.flatMap((node) => recover(node, line)),
        ...numbers.filter((node) => !isUp(node)).flatMap((node) => fail(node, line)),
      ];
    },
    /** Returns how long to wait, in ns, until all connected nodes are up to date. */
    takeSettleTime(): number {
      const waitNs = hasRecovered ? CATCH_UP_NS : PROPAGATION_NS;
      hasRecovered = false;
      return waitNs;
    },
    /** Returns a connected node of a cluster, or its first node if none is connected. */
    liveNodeOf(cluster: number): string {
      return membersOf(cluster).find(isConnected) ?? membersOf(cluster)[0]!;
    },
    /** Returns the first node of a cluster if no majority of the cluster is connected. */
    findNodeWithoutQuorum(cluster: number): string | undefined {
      const members = membersOf(cluster);
      const failedLeaders = cluster === 0 ? [...faultNames.keys()].filter((node) => node < 0).length : 0;
      return 2 * (members.filter(isConnected).length - failedLeaders) > members.length ? undefined : members[0];
    },
  };
}

/** The last set may get more rows. Its summary, and the prints that follow that, must wait. */
export function withoutLastSummary(commands: AssignmentCommand[]): AssignmentCommand[] {
  const summary = commands.findLastIndex((command) => 'print' in command && command.print === SET_SUMMARY);
  return summary < 0 ? commands : commands.slice(0, summary);
}
