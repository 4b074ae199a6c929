import type { AssignmentCommand, AssignmentInput, DeploymentSetup } from '../../course/assignment.js';
import { parseSnapshotScript, type SnapshotCommand } from './script.js';

/**
 * Converts an assignment script to commands. Its nodes become n1, n2, ... in ascending order of their numbers. All of them
 * run from the start, and each joins at its CreateNode. Snapshots are named s1, s2, ...
 */
export function readSnapshotInput(text: string, file: string): AssignmentInput {
  const commands = parseSnapshotScript(text, file);
  const { ids, cluster } = deploymentOfSnapshotScript(commands);
  return { ...cluster, commands: commands.flatMap(createSnapshotTranslator(ids)) };
}

/** Returns the cluster that a script's CreateNode commands describe, and the node for each of its numbers. */
export function deploymentOfSnapshotScript(commands: readonly SnapshotCommand[]) {
  const created = commands.flatMap((step) => (step.command === 'CreateNode' ? [step] : []));
  created.sort((a, b) => a.node - b.node);
  const ids = new Map(created.map(({ node }, index) => [node, `n${index + 1}`]));
  const nodes = [...ids.values()];
  const cluster: DeploymentSetup = {
    nodes,
    config: {
      manual: true,
      late: nodes,
      initialBalance: Object.fromEntries(created.map(({ node, balance }) => [ids.get(node)!, balance])),
      labels: Object.fromEntries(created.map(({ node }) => [ids.get(node)!, node])),
    },
  };
  return { ids, cluster };
}

/** Returns a function that translates the commands of one run, in order. `joined` are the nodes that need no CreateNode. */
export function createSnapshotTranslator(ids: ReadonlyMap<number, string>, joined: readonly string[] = []) {
  const members = new Set(joined);
  let snapshots = 0;

  function request(client: string, at: number, operation: string, args: Record<string, unknown> = {}) {
    return { client, at: ids.get(at)!, operation, arguments: args };
  }

  /** Sends the operation to all members concurrently, each from that node's own client. */
  function onAllNodes(operation: string, line: number): AssignmentCommand[] {
    const together = [...members].map((at) => ({ at, operation, arguments: {} }));
    return together.length === 0 ? [] : [{ together, line }];
  }

  function translateCommand(step: SnapshotCommand): AssignmentCommand[] {
    const { line } = step;
    switch (step.command) {
      case 'CreateNode':
        members.add(ids.get(step.node)!);
        return [{ do: request('master', step.node, 'create'), line }];
      case 'Send': {
        const { from, to, amount } = step;
        return [{ do: request('master', from, 'send', { to: ids.get(to)!, amount }), line }];
      }
      case 'Receive': {
        const args = step.from === undefined ? {} : { from: ids.get(step.from)! };
        return [{ do: request('master', step.at, 'receive', args), line }];
      }
      case 'ReceiveAll':
        // Consuming a marker can send markers to other nodes, so no node may stop until all channels are empty.
        return [...onAllNodes('receiveAll', line), { settle: true, line }, ...onAllNodes('keep', line)];
      case 'BeginSnapshot':
        return [{ do: request('observer', step.at, 'snapshot', { snapshot: `s${++snapshots}` }), line }];
      case 'CollectState': {
        const collect = (at: string) => ({
          client: 'observer',
          at,
          operation: 'collect',
          arguments: { snapshot: `s${snapshots}` },
        });
        return [{ together: [...members].map(collect), line }];
      }
      case 'PrintSnapshot':
        return [{ print: 'snapshot', line }];
      default:
        return [];
    }
  }

  return translateCommand;
}

/** Every CreateNode changes the cluster, so it is too early to start one. */
export function withoutLastCreations(commands: AssignmentCommand[]): AssignmentCommand[] {
  const last = commands.findLastIndex((command) => !('do' in command && command.do.operation === 'create'));
  return commands.slice(0, last + 1);
}
