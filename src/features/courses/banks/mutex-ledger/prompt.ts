import type { AssignmentCommand, DeploymentSetup } from '../../course/assignment.js';
import type { Prompt, PromptCommand, PromptReader } from '../../course/prompt.js';
import { findPromptCommand, markTyped, PROMPT_FILE, promptUsageError } from '../../course/prompt-line.js';
import {
  countLedgerNodes,
  DEFAULT_LEDGER_DEPLOYMENT,
  parseLedgerLine,
  readLedgerInput,
  splitLedgerWords,
} from './input.js';

/** Time for the last block and RELEASE to reach the other nodes, in ns. */
const PROPAGATION_NS = 150e6;

const COMMANDS: readonly PromptCommand[] = [
  {
    name: 'transfer',
    aliases: ['t'],
    usage: 'transfer [FROM] TO AMOUNT',
    description: 'Transfer dollars from one client to another. The default sender is client 1.',
    example: 'transfer 1 2 4',
  },
  {
    name: 'balance',
    aliases: ['b'],
    usage: 'balance [CLIENT]',
    description: "Read a client's balance, by default that of client 1.",
    example: 'balance 1',
  },
  {
    name: 'print',
    usage: 'print blockchain|balance table|message log [CLIENT]',
    description:
      "Show the chain, all balances, or the messages with their Lamport clocks. CLIENT selects that client's copy.",
    example: 'print blockchain',
  },
  {
    name: 'bl',
    aliases: ['blockchain', 'printblockchain'],
    usage: 'bl [CLIENT]',
    description: 'Short for "print blockchain".',
    example: 'bl 2',
  },
  {
    name: 'bt',
    aliases: ['table'],
    usage: 'bt [CLIENT]',
    description: 'Short for "print balance table".',
    example: 'bt',
  },
  { name: 'clients', usage: 'clients COUNT', description: 'Start again with this many clients.', example: 'clients 5' },
  {
    name: 'initial',
    usage: 'initial balance AMOUNT...',
    description:
      'Start again with this many dollars: one amount for all clients, or one for each. "2: initial balance 5" changes only client 2.',
    example: 'initial balance 20',
  },
];

/** Commands of scripts that the prompt accepts but does not list. */
const UNLISTED = ['wait', 'quit', 'exit'];

/** Spellings that only the prompt accepts, at the start of a line or after its client. */
const BLOCKCHAIN_ALIAS = /(?<=^|:)\s*(?:print)?blockchain\b/i;
const TABLE_ALIAS = /(?<=^|:)\s*(?:balance\s*)?table\b/i;

/** A typed line is parsed as a line of a script. */
export const LEDGER_PROMPT: Prompt = {
  commands: COMMANDS,
  defaultDeployment: DEFAULT_LEDGER_DEPLOYMENT,
  countNodes: countLedgerNodes,
  open: createReader,
};

function createReader(first: DeploymentSetup): PromptReader {
  let cluster = first;
  return {
    parse(line) {
      const words = splitLedgerWords(line.replace(BLOCKCHAIN_ALIAS, 'bl').replace(TABLE_ALIAS, 'bt'));
      if (words.length === 0) return { commands: [] };
      const command = UNLISTED.includes(words[0]!) ? undefined : findPromptCommand(COMMANDS, words[0]!);
      if (command?.name === 'print' && words.length === 1) throw promptUsageError(command);
      const action = parseLedgerLine({ file: PROMPT_FILE, number: 1, words }, cluster);
      cluster = action.restart ?? cluster;
      return { ...action, commands: action.commands.flatMap(waitBeforePrint).map(markTyped) };
    },
    load(text, file) {
      // Balances that the session started with are a setting, unless they are the default or in other units.
      const { initialBalance, decimals } = first.config;
      const usual = DEFAULT_LEDGER_DEPLOYMENT.config;
      const isSetting = initialBalance !== usual.initialBalance && decimals === usual.decimals;
      const { nodes, config, commands } = readLedgerInput(text, file, isSetting ? { initialBalance } : {});
      const start = () => {
        cluster = { nodes, config: { ...cluster.config, ...config } };
        return { restart: cluster, commands };
      };
      return [{ name: '1', size: commands.filter((command) => !('settle' in command)).length, start }];
    },
    flush: () => ({ restart: cluster, commands: [] }),
  };
}

function waitBeforePrint(command: AssignmentCommand): AssignmentCommand[] {
  return 'print' in command ? [{ wait: PROPAGATION_NS, line: command.line }, command] : [command];
}
