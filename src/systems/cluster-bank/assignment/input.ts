import type { AssignmentCommand, AssignmentInput, AssignmentOperation } from '../../system.js';
import { accountsOfCommand, type BankLayout, clusterIndexOf, inferBankLayout } from './bank-layout.js';
import { type InputCommand, type InputReadMode, parseTransferSets, type TransferSet } from './input-parser.js';
import { SET_SUMMARY } from './printer.js';

/** What the inputs of the two banks differ in. */
export interface AssignmentVariant {
  items: number;
  /** Whether each set finds the items as they were at first; else as the set before has left them. */
  resetsBetweenSets: boolean;
  /** The operation for each kind of read. */
  reads: Record<InputReadMode, string>;
  /** The argument of a payment that names the contact server of its receiver, if it has one. */
  via?: string;
  /** What a user of the original would have printed after a set. */
  prints: readonly string[];
}

/** ns in which the others hear of what was agreed on, in which who comes back has caught up, and in which there is a new leader. */
const PROPAGATION_NS = 150e6;
const CATCH_UP_NS = 2e9;
const ELECTION_NS = 2e9;

/**
 * Reads an original input: sets of payments, with the nodes that are up. Payments of a set go on at the same time as long as they
 * share no item; one that does waits for those before it, so that every run of an input ends alike.
 */
export function createClusterInputReader(
  variant: AssignmentVariant,
): (text: string, file: string) => AssignmentInput[] {
  return (text, file) => {
    const sets = parseTransferSets(text, file);
    const bank = inferBankLayout(variant.items, sets, { text, file });
    if (variant.resetsBetweenSets)
      return sets.map((set) => ({ ...bank, commands: translateSets(variant, bank, [set]) }));
    return [{ ...bank, commands: translateSets(variant, bank, sets) }];
  };
}

function translateSets(
  variant: AssignmentVariant,
  bank: BankLayout,
  sets: readonly TransferSet[],
): AssignmentCommand[] {
  const commands: AssignmentCommand[] = [];
  const outages = createOutageTracker(bank);
  for (const set of sets) {
    const { line } = set;
    commands.push({ print: `Set ${set.name}`, line });
    commands.push(...outages.startSet(set.live, line));
    for (const batch of splitIntoBatches(set.commands)) commands.push(...translateBatch(batch, set));
    commands.push({ print: SET_SUMMARY, line });
    if (!set.commands.some(({ does }) => does === 'print')) {
      commands.push({ wait: outages.takeSettleTime(), line });
      commands.push(...variant.prints.map((print) => ({ print, line })));
    }
  }
  return commands;

  function translateBatch(batch: readonly InputCommand[], set: TransferSet): AssignmentCommand[] {
    const [first] = batch as [InputCommand];
    const { line } = first;
    if (first.does === 'print') {
      const prints = batch.flatMap((command) =>
        command.does === 'print' ? [{ print: command.what, line: command.line }] : [],
      );
      return [{ wait: outages.takeSettleTime(), line }, ...prints];
    }
    if (first.does === 'fail' || first.does === 'recover') {
      const [letter, apply] = first.does === 'fail' ? ['F', outages.fail] : ['R', outages.recover];
      const print = first.node === 'leader' ? 'LF' : `${letter}(n${first.node})`;
      // Those before it have been answered; the other nodes are to hear of them, too.
      return [
        { wait: failsAnotherLeader(first) ? ELECTION_NS : PROPAGATION_NS, line },
        { print, line },
        ...apply(first.node, line),
      ];
    }
    const operations = batch.map((command, i) => operationOf(command, `c${i + 1}`, set));
    return operations.length === 1 ? [{ do: operations[0]!, line }] : [{ together: operations, line }];
  }

  function failsAnotherLeader(command: InputCommand): boolean {
    return command.does === 'fail' && command.node === 'leader' && outages.isLeaderDown();
  }

  function operationOf(command: InputCommand, client: string, { contacts }: TransferSet): AssignmentOperation {
    const contactOf = (account: string) => {
      const cluster = clusterIndexOf(account, bank);
      const contact = contacts?.[cluster];
      return contact === undefined ? outages.liveNodeOf(cluster) : `n${contact}`;
    };
    if (command.does === 'read') {
      const { item: account, mode } = command;
      return { client, at: contactOf(account), operation: variant.reads[mode], arguments: { account: account } };
    }
    const { from, to, amount } = command as Extract<InputCommand, { does: 'pay' }>;
    const via = variant.via === undefined ? {} : { [variant.via]: contactOf(to) };
    return { client, at: contactOf(from), operation: 'transfer', arguments: { from, to, amount, ...via } };
  }
}

/** What goes on at the same time: payments that share no item, and prints; everything else by itself. */
function splitIntoBatches(commands: readonly InputCommand[]): InputCommand[][] {
  const batches: InputCommand[][] = [];
  const touched = new Set<string>();
  for (const command of commands) {
    const accounts = accountsOfCommand(command);
    const { does } = command;
    const canJoin = does === batches.at(-1)?.[0]?.does && (does === 'pay' || does === 'print');
    if (canJoin && !accounts.some((account) => touched.has(account))) batches.at(-1)!.push(command);
    else {
      batches.push([command]);
      touched.clear();
    }
    for (const account of accounts) touched.add(account);
  }
  return batches;
}

/** Who is up, as the input has it: a node that has failed is cut off from nodes and clients, and lives on. */
function createOutageTracker({ nodes, config: { clusters } }: BankLayout) {
  /** By the node, the fault that keeps it away; leaders, whose names nobody knows, by numbers below 0. */
  const faultNames = new Map<number, string>();
  let faultCount = 0;
  let hasRecovered = false;

  function fail(node: number | 'leader', line: number): AssignmentCommand[] {
    if (node !== 'leader' && faultNames.has(node)) return [];
    const as = `away-${++faultCount}`;
    faultNames.set(node === 'leader' ? -faultCount : node, as);
    const isolate = node === 'leader' ? 'leader of g1' : `n${node}`;
    return [{ fault: { partition: { isolate }, clients: true, drop: true }, as, line }];
  }

  /** Who comes back though nobody has named it was the leader that had failed. */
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
    /** ns until everybody who is up has heard of everything. */
    takeSettleTime(): number {
      const waitNs = hasRecovered ? CATCH_UP_NS : PROPAGATION_NS;
      hasRecovered = false;
      return waitNs;
    },
    /** A node of a cluster that is up, if there is one. */
    liveNodeOf(cluster: number): string {
      const size = nodes.length / clusters;
      const members = nodes.slice(cluster * size, (cluster + 1) * size);
      return members.find((node) => !faultNames.has(Number(node.slice(1)))) ?? members[0]!;
    },
  };
}
