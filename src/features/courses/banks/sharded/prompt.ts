import { clusterBankBalances, configureClusterBank } from '../../../../banks/common/cluster/config.js';
import type { AssignmentCommand, DeploymentSetup } from '../../course/assignment.js';
import type { Prompt, PromptAction, PromptCommand, PromptReader } from '../../course/prompt.js';
import {
  findPromptCommand,
  markTyped,
  PROMPT_FILE,
  promptLineError,
  promptUsageError,
  splitScriptWords,
} from '../../course/prompt-line.js';
import { numberedNodes } from '../common/numbered-nodes.js';
import { type BankLayout, countBankNodes, highestNodeOf } from './bank-layout.js';
import { type AssignmentVariant, createClusterTranslator } from './input.js';
import { addRowToSet, type InputCommand, isReshardCommand, type TransferSet } from './input-parser.js';
import { describeAssumedBank, parseSetSeries } from './input-plan.js';
import { parseInputRows } from './input-rows.js';
import { CLUSTER_PROMPT_COMMANDS, MAX_PRINTED_ACCOUNTS, RESHARD_PROMPT_COMMANDS } from './prompt-commands.js';

/** Commands of input files that the prompt accepts but does not list. */
const UNLISTED = ['next', 'quit', 'exit'];

const FAILED_LEADER = 'the leader of cluster 1';

/** Creates the prompt of paxos-bank or shard-bank. A typed line is parsed as a row of an input file. */
export function createClusterPrompt(variant: AssignmentVariant): Prompt {
  const commands = [...CLUSTER_PROMPT_COMMANDS, ...(variant.canReshard ? RESHARD_PROMPT_COMMANDS : [])];
  return {
    commands,
    defaultDeployment: { nodes: numberedNodes(9), config: { items: variant.items } },
    countNodes: countBankNodes,
    hasSets: true,
    open: (cluster) => createReader(variant, commands, cluster),
  };
}

function createReader(
  variant: AssignmentVariant,
  commands: readonly PromptCommand[],
  first: DeploymentSetup,
): PromptReader {
  let cluster = first;
  let bank = layoutOf(cluster);
  let translator = createClusterTranslator(variant, bank);

  function restart(next: DeploymentSetup, hasLetters = bank.hasLetters): PromptAction {
    cluster = next;
    bank = { ...layoutOf(cluster), hasLetters };
    translator = createClusterTranslator(variant, bank);
    return { restart: cluster, commands: [] };
  }

  function validate(set: TransferSet): void {
    const highest = highestNodeOf([set]);
    if (highest > bank.nodes.length)
      throw promptLineError(`there is no node n${highest}: the bank has ${bank.nodes.length} nodes`);
    // A transfer goes to the nodes as it is, because they must reject an unknown account.
    const missing = set.commands.flatMap(accountsToShow).find((account) => account < 1 || account > bank.config.items);
    if (missing !== undefined)
      throw promptLineError(`there is no account ${missing}: the accounts are 1 to ${bank.config.items}`);
    if (!variant.canReshard && set.commands.some(isReshardCommand)) throw promptLineError('this system cannot reshard');
  }

  return {
    parse(line) {
      const { set, isEnd } = parseTypedRow(line, commands);
      validate(set);
      const wasFailed = translator.outages.failedNodes();
      const outages = set.live === undefined ? [] : translator.outages.startSet(set.live, set.line);
      const translated = [...outages, ...translator.translateCommands(set)];
      return { commands: describeOutages(translated, wasFailed).map(markTyped), isEnd };
    },
    load(text, file) {
      // The default number of accounts is not a setting: it does not apply to an input with letters.
      const { items, ...others } = first.config;
      const settings = items === variant.items ? others : first.config;
      const { all, banks, carriesOver } = parseSetSeries({ text, file }, variant, settings);
      let started: BankLayout | undefined;
      return all.map((set, i) => ({
        name: set.name,
        size: set.commands.length,
        start() {
          const { nodes, config, hasLetters, isAssumed } = banks[i];
          const isFresh = !carriesOver || started !== banks[i];
          started = banks[i];
          const { accountLetters: _ofEarlierInput, ...earlier } = cluster.config;
          const action = isFresh ? restart({ nodes, config: { ...earlier, ...config } }, hasLetters) : {};
          const note = { print: `Note: ${describeAssumedBank({ bank: started, sets: [set] })}.`, line: set.line };
          return { ...action, commands: [...(isAssumed ? [note] : []), ...translator.translateSet(set)] };
        },
      }));
    },
    flush: () => restart(cluster),
    onHealed: () => translator.outages.forget(),
  };
}

function layoutOf({ nodes, config }: DeploymentSetup): BankLayout {
  const resolved = configureClusterBank(config, nodes);
  const items = Object.keys(clusterBankBalances(resolved)).length;
  const clusters = Object.keys(resolved.groups).length;
  return { nodes, config: { clusters, items }, initialBalance: resolved.initialBalance, hasLetters: false };
}

function accountsToShow(command: InputCommand): number[] {
  if (command.kind === 'read') return [Number(command.account)];
  const isBalance = command.kind === 'print' && command.what.startsWith('PrintBalance');
  return isBalance ? command.what.match(/\d+/g)!.map(Number) : [];
}

function parseTypedRow(line: string, commands: readonly PromptCommand[]): { set: TransferSet; isEnd: boolean } {
  const set: TransferSet = { name: '1', line: 1, commands: [] };
  let row = splitScriptWords(line).join(' ');
  if (/\([^)]*$|\[[^\]]*$/.test(row)) throw promptLineError('a closing bracket is missing');
  const [, word, rest = ''] = /^([^\s\d()[\]",;][^\s(,;]*)(.*)$/.exec(row) ?? [];
  if (word !== undefined && !UNLISTED.includes(word.toLowerCase())) {
    const command = findPromptCommand(commands, word);
    // Anything more than one command with its arguments is left to the parser of rows.
    const [, bracketed, bare] = /^ ?\(([^()[\]]*)\)$|^((?: [^()[\]]*)?)$/.exec(rest) ?? [];
    const args = (bracketed ?? bare)?.split(/[\s,;]+/).filter((part) => part !== '');
    const range = command.name === 'printbalance' ? parseRange(args?.join(' ') ?? '') : undefined;
    if (range !== undefined)
      return { set: { ...set, commands: [{ kind: 'print', what: `PrintBalance(${range})`, line: 1 }] }, isEnd: false };
    if (args !== undefined) row = formatCall(command, args);
  }
  const [parsed] = parseInputRows(row, PROMPT_FILE, 1);
  const isEnd = parsed !== undefined && addRowToSet(set, parsed, PROMPT_FILE) === 'end';
  if (row !== '' && word === undefined && set.commands.length === 0 && set.live === undefined)
    throw promptLineError('expected a command, such as "send 100 200 5" or "(100, 200, 5)"');
  return { set, isEnd };
}

/** Checks the number of arguments. A file is more lenient, and would take `send 100` for a read. */
function formatCall(command: PromptCommand, args: readonly string[]): string {
  const parameters = command.usage.split(' ').slice(1);
  const required = parameters.filter((parameter) => !parameter.startsWith('[')).length;
  if (
    args.length < required ||
    args.length > parameters.length ||
    (command.name === 'balance' && /^\d/.test(args[1] ?? ''))
  )
    throw promptUsageError(command);
  return `${command.name}(${args.join(', ')})`;
}

/** Converts `1 10`, `1-10` and `1..10` to `1..10`. Returns undefined for any other text. */
function parseRange(text: string): string | undefined {
  const match = /^(\d{1,9})(?: | ?(?:-|\.\.) ?)(\d{1,9})$/.exec(text);
  if (match === null) return undefined;
  const first = Number(match[1]);
  const last = Number(match[2]);
  if (last < first) throw promptLineError(`invalid range ${first}..${last}: the lower account must come first`);
  if (last - first >= MAX_PRINTED_ACCOUNTS)
    throw promptLineError(
      `the range has more than ${MAX_PRINTED_ACCOUNTS} accounts: use a smaller one, or printdb for all changed balances`,
    );
  return `${first}..${last}`;
}

/** A file's output repeats F(n3) and R(n3). At a prompt that would only repeat the line, so print the effect. */
function describeOutages(commands: readonly AssignmentCommand[], wasFailed: ReadonlySet<string>): AssignmentCommand[] {
  const failed = new Set(wasFailed);
  return commands.map((command, i) => {
    const [echo, letter, node = FAILED_LEADER] =
      ('print' in command && /^(?:LF|([FR])\((n\d+)\))$/.exec(command.print)) || [];
    if (echo === undefined) return command;
    const next = commands[i + 1] ?? {};
    if (letter !== 'R') {
      failed.add(node);
      return { ...command, print: `${node} ${'fault' in next ? 'is' : 'was already'} disconnected` };
    }
    if (!('heal' in next)) return { ...command, print: `${node} was not disconnected` };
    // Recovering a node that was not failed by name ends an LF, whichever node that was.
    return { ...command, print: `${failed.delete(node) ? node : 'the node that LF disconnected'} is reconnected` };
  });
}
