import { resolveBranchConfig } from '../../../../banks/branch-bank/config.js';
import type { DeploymentSetup } from '../../course/assignment.js';
import type { Prompt, PromptCommand, PromptReader } from '../../course/prompt.js';
import {
  findPromptCommand,
  markTyped,
  PROMPT_FILE,
  promptLineError,
  promptUsageError,
  splitScriptWords,
} from '../../course/prompt-line.js';
import { formatMinorUnits, normalizeAmount, parseMinorUnits } from '../common/decimal.js';
import { numberedNodes } from '../common/numbered-nodes.js';
import { parseBankEvent } from './bank-file.js';
import { readBranchInput } from './input.js';
import { parseTolerantJson } from './tolerant-json.js';

const COMMANDS: readonly PromptCommand[] = [
  {
    name: 'deposit',
    usage: 'deposit AMOUNT [at BRANCH] [as CUSTOMER]',
    description: 'Deposit an amount. The default is customer 1, at the branch with the same number.',
    example: 'deposit 170',
  },
  {
    name: 'withdraw',
    usage: 'withdraw AMOUNT [at BRANCH] [as CUSTOMER]',
    description: "Withdraw an amount, if the branch's balance covers it.",
    example: 'withdraw 70 at 2',
  },
  {
    name: 'query',
    usage: 'query [at BRANCH] [as CUSTOMER]',
    description: 'Read the balance at a branch.',
    example: 'query at 3 as 2',
  },
];

/** Time for the last write to reach the other branches, in ns. */
const PROPAGATION_NS = 150e6;

/** The assignment has no prompt. A typed line is converted to an event of an input file, and parsed as one. */
export const BRANCH_PROMPT: Prompt = {
  commands: COMMANDS,
  defaultDeployment: { nodes: numberedNodes(3), config: {} },
  open: createReader,
};

function createReader(first: DeploymentSetup): PromptReader {
  let cluster = first;
  /** The ID of each client's customer, in the order c1, c2, ... */
  let customers = customersOf(cluster);
  /** The customer whose write may not have reached every branch yet. */
  let lastWriter: number | undefined;

  function restart(next: DeploymentSetup): DeploymentSetup {
    cluster = next;
    customers = customersOf(cluster);
    lastWriter = undefined;
    return cluster;
  }

  return {
    parse(line) {
      const words = splitScriptWords(line);
      if (words.length === 0) return { commands: [] };
      const { customer, at, operation, amount } = parseRequest(words, cluster);
      if (!customers.includes(customer)) customers.push(customer);
      // As in a file, the writes of one customer propagate before the next customer starts.
      const mustWait = lastWriter !== undefined && lastWriter !== customer;
      if (amount !== undefined) lastWriter = customer;
      else if (mustWait) lastWriter = undefined;
      const client = `c${customers.indexOf(customer) + 1}`;
      const request = { client, at, operation, arguments: amount === undefined ? {} : { amount } };
      return {
        commands: [...(mustWait ? [{ wait: PROPAGATION_NS, line: 1 }] : []), markTyped({ do: request, line: 1 })],
      };
    },
    load(text, file) {
      const { nodes, config, commands } = readBranchInput(text, file);
      const size = commands.reduce(
        (sum, one) => sum + ('together' in one ? one.together.length : Number('do' in one)),
        0,
      );
      const start = () => ({ restart: restart({ nodes, config: { ...cluster.config, ...config } }), commands });
      return [{ name: '1', size, start }];
    },
    flush: () => ({ restart: restart(cluster), commands: [] }),
  };
}

function customersOf({ config }: DeploymentSetup): number[] {
  return [...(resolveBranchConfig(config).original?.customers ?? [])];
}

function parseRequest([word, ...args]: string[], { nodes, config }: DeploymentSetup) {
  const command = findPromptCommand(COMMANDS, word!);
  const { decimals, original } = resolveBranchConfig(config);
  const branches = original?.branches ?? nodes.map((_node, i) => i + 1);
  const money = command.name === 'query' ? undefined : parseAmount(command, args.shift(), decimals);
  const options = parseOptions(command, args);
  const customer = options.get('as') ?? original?.customers[0] ?? 1;
  const branch = options.get('at') ?? (branches.includes(customer) ? customer : branches[0]);
  const [value] = parseTolerantJson({
    file: PROMPT_FILE,
    text: JSON.stringify({ interface: command.name, money, branch }),
  });
  const event = parseBankEvent(value!, customer, {
    inputError: (_line, reason) => promptLineError(reason),
    phase: 3,
    decimals,
    branches: branches.map((id) => ({ id })),
  });
  return { customer, at: nodes[branches.indexOf(event.branch)]!, operation: event.interface, amount: event.amount };
}

/** A file determines the number of decimal places, but at the prompt the running cluster has already fixed it. */
function parseAmount(command: PromptCommand, text: string | undefined, decimals: number): string {
  if (text === undefined || !/\d/.test(text)) throw promptUsageError(command);
  if (parseMinorUnits(normalizeAmount(text), decimals) !== undefined) return text;
  const expected = decimals === 0 ? 'an integer' : `a multiple of ${formatMinorUnits(1, decimals)}`;
  throw promptLineError(`invalid amount "${text}": expected ${expected}`);
}

/** Parses `at BRANCH` and `as CUSTOMER`, in either order. */
function parseOptions(command: PromptCommand, args: readonly string[]): Map<string, number> {
  const options = new Map<string, number>();
  for (let i = 0; i < args.length; i += 2) {
    const key = args[i]!.toLowerCase();
    const isValid = (key === 'at' || key === 'as') && !options.has(key) && /^\d{1,9}$/.test(args[i + 1] ?? '');
    if (!isValid) throw promptUsageError(command);
    options.set(key, Number(args[i + 1]));
  }
  return options;
}
