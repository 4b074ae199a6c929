import { resolveSnapshotConfig } from '../../../../banks/snapshot-bank/config.js';
import type { DeploymentSetup } from '../../course/assignment.js';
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
import { createSnapshotTranslator, deploymentOfSnapshotScript } from './input.js';
import {
  createSnapshotScriptState,
  parseSnapshotLine,
  parseSnapshotScript,
  SNAPSHOT_USAGE,
  type SnapshotCommand,
  type SnapshotScriptState,
} from './script.js';

/** The scripts have no such command, but a user at a prompt has no other way to see a balance between snapshots. */
const BALANCE: PromptCommand = {
  name: 'balance',
  usage: 'Balance NODE',
  description: "Read a node's balance.",
  example: 'Balance 1',
};

const COMMANDS: readonly PromptCommand[] = [
  scriptCommand('StartMaster', '', 'Start a new bank without nodes.'),
  scriptCommand('CreateNode', '1 1000', 'Add a node to a new bank. The nodes start at the first other command.'),
  scriptCommand(
    'Send',
    '1 2 30',
    'Put an amount into the channel between two nodes. Prints ERR_SEND if the balance is too low.',
  ),
  scriptCommand('Receive', '2 1', 'Take the next message from a channel, or from a random one.'),
  scriptCommand('BeginSnapshot', '1', 'Start a snapshot at a node.'),
  scriptCommand('ReceiveAll', '', 'Take messages in random order until all channels are empty.'),
  scriptCommand('CollectState', '', 'Collect what the nodes recorded for the snapshot.'),
  scriptCommand('PrintSnapshot', '', 'Show the collected node and channel states.'),
  BALANCE,
  scriptCommand('KillAll', '', 'End the session.'),
];

function scriptCommand(name: SnapshotCommand['command'], args: string, description: string): PromptCommand {
  return { name: name.toLowerCase(), usage: SNAPSHOT_USAGE[name], description, example: `${name} ${args}`.trim() };
}

/**
 * A typed line is parsed as a line of a script. A cluster's nodes and balances are fixed when it starts, so CreateNode
 * commands are collected, and the next other command starts a cluster for them.
 */
export const SNAPSHOT_PROMPT: Prompt = {
  commands: COMMANDS,
  defaultDeployment: { nodes: numberedNodes(3), config: { manual: true } },
  open: createReader,
};

/** A running bank. */
interface Bank {
  cluster: DeploymentSetup;
  /** The node for each number. */
  ids: ReadonlyMap<number, string>;
  /** The nodes that are members once `creations` have run. */
  members: readonly number[];
  /** The CreateNode commands that describe the bank. The session's first bank has none. */
  creations: readonly SnapshotCommand[];
  translate: ReturnType<typeof createSnapshotTranslator>;
}

function createReader(first: DeploymentSetup): PromptReader {
  let bank = openBank(first, []);
  let state = initialStateOf(bank);
  /** The CreateNode commands of a bank that has not started yet. */
  let planned: SnapshotCommand[] | undefined;
  let isUnused = true;

  function restart(cluster: DeploymentSetup, script: readonly SnapshotCommand[]): PromptAction {
    bank = openBank(
      cluster,
      script.filter(({ command }) => command === 'CreateNode'),
    );
    planned = undefined;
    return { restart: cluster, commands: script.flatMap(bank.translate) };
  }

  /** Starts the planned bank, if there is one. */
  function prepareBank(): PromptAction {
    isUnused = false;
    return planned === undefined ? { commands: [] } : restart(deploymentOfSnapshotScript(planned).cluster, planned);
  }

  /** Parses against a copy of the state, so that an invalid line changes nothing. */
  function parseTyped(name: string, args: string[]): SnapshotCommand {
    const startsBank = name === 'StartMaster' || (name === 'CreateNode' && planned === undefined);
    if (startsBank && name === 'CreateNode' && !isUnused)
      throw promptLineError(
        'cannot add a node to a running bank: type StartMaster to start a new one, or load a script',
      );
    const next = startsBank ? createSnapshotScriptState() : structuredClone(state);
    // The user may collect again after receiving the markers that were missing.
    if (name === 'CollectState' && next.snapshot === 'collected') next.snapshot = 'begun';
    const command = parseSnapshotLine([name, ...args], next, PROMPT_FILE, 1);
    if (next.nodes.size === 0 && name === 'ReceiveAll') throw promptLineError('no node has been created yet');
    state = next;
    if (startsBank) planned = [];
    return command;
  }

  function readBalance(args: readonly string[]): PromptAction {
    if (args.length !== 1 || !/^\d+$/.test(args[0]!)) throw promptUsageError(BALANCE);
    const node = Number(args[0]);
    if (!state.nodes.has(node)) throw promptLineError(`there is no node ${node}`);
    const action = prepareBank();
    const read = { client: 'master', at: bank.ids.get(node)!, operation: 'balance', arguments: {} };
    return { ...action, commands: [...action.commands, markTyped({ do: read, line: 1 })] };
  }

  return {
    parse(line) {
      const [word, ...args] = splitScriptWords(line);
      if (word === undefined) return { commands: [] };
      const found = findPromptCommand(COMMANDS, word);
      if (found === BALANCE) return readBalance(args);
      const command = parseTyped(found.usage.split(' ')[0]!, args);
      if (command.command === 'KillAll') return { commands: [], isEnd: true };
      if (command.command === 'CreateNode') planned!.push(command);
      if (command.command === 'CreateNode' || command.command === 'StartMaster') return { commands: [] };
      const action = prepareBank();
      return { ...action, commands: [...action.commands, ...bank.translate(command)].map(markTyped) };
    },
    load(text, file) {
      const finalState = createSnapshotScriptState();
      const script = parseSnapshotScript(text, file, finalState);
      const start = () => {
        state = finalState;
        isUnused = false;
        return restart(deploymentOfSnapshotScript(script).cluster, script);
      };
      return [{ name: '1', size: script.length, start }];
    },
    flush() {
      state = initialStateOf(bank);
      isUnused = true;
      return restart(bank.cluster, bank.creations);
    },
  };
}

function openBank(cluster: DeploymentSetup, creations: readonly SnapshotCommand[]): Bank {
  const { labels, late } = resolveSnapshotConfig(cluster.config, cluster.nodes);
  const ids = new Map(cluster.nodes.map((node) => [labels[node]!, node]));
  const joined = cluster.nodes.filter((node) => !late.includes(node));
  const members = (creations.length === 0 ? joined : cluster.nodes).map((node) => labels[node]!);
  return { cluster, ids, members, creations, translate: createSnapshotTranslator(ids, joined) };
}

function initialStateOf({ members }: Bank): SnapshotScriptState {
  return { ...createSnapshotScriptState(), nodes: new Set(members) };
}
