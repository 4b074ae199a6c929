import { parseMapFlag } from '../../../app/options/deployment-settings.js';
import { parseDurationFlag } from '../../../app/options/numbers.js';
import { UsageError } from '../../../app/usage-error.js';
import { type SystemTraits, traitsOf } from '../../../history/traits.js';
import type { StartedFault } from '../prompt/deployment.js';
import type { ShellSession } from '../prompt/session.js';
import { type NamedNodes, parseNodeArguments, parsePartitionArguments } from './node-arguments.js';
import type { ShellCommand } from './shell-command.js';

type NodeFault = 'crash' | 'pause';

const PARTICIPLES: Readonly<Record<NodeFault, string>> = { crash: 'crashed', pause: 'paused' };

/** The commands that start and end faults, and let time pass. */
export const FAULT_COMMANDS: readonly ShellCommand[] = [
  {
    name: 'crash',
    usage: 'crash NODE...',
    description: 'Kill nodes. They keep only their disks.',
    example: 'crash n2',
    argument: 'required',
    completes: 'nodes',
    run: (session, argument) => startNodeFault(session, 'crash', argument),
  },
  {
    name: 'restart',
    usage: 'restart [NODE...]',
    description: 'Restart crashed nodes, by default all of them.',
    example: 'restart n2',
    argument: 'optional',
    completes: 'nodes',
    run: (session, argument) => endNodeFault(session, 'crash', argument),
  },
  {
    name: 'pause',
    usage: 'pause NODE...',
    description: 'Suspend nodes. They keep their state.',
    example: 'pause n2',
    argument: 'required',
    completes: 'nodes',
    run: (session, argument) => startNodeFault(session, 'pause', argument),
  },
  {
    name: 'resume',
    usage: 'resume [NODE...]',
    description: 'Resume paused nodes, by default all of them.',
    example: 'resume n2',
    argument: 'optional',
    completes: 'nodes',
    run: (session, argument) => endNodeFault(session, 'pause', argument),
  },
  {
    name: 'partition',
    usage: 'partition NODE... [| NODE...]',
    description: 'Hold the messages between the groups, or between one group and all other nodes.',
    example: 'partition n1 | n2 n3',
    argument: 'required',
    completes: 'nodes',
    run: async (session, argument) =>
      startFault(session, { partition: parsePartitionArguments(argument, await namedNodes(session, argument)) }),
  },
  {
    name: 'fault',
    usage: 'fault FAULT',
    description: 'Start any fault, given in scenario syntax.',
    example: 'fault delay: 50ms',
    argument: 'required',
    run: (session, argument) => startFault(session, { ...parseMapFlag('fault', argument, 'delay: 50ms') }),
  },
  {
    name: 'heal',
    usage: 'heal',
    description: 'End all faults, including crashes and pauses.',
    example: 'heal',
    argument: 'none',
    async run(session) {
      const faults = session.deployment.activeFaults();
      if (faults.length === 0) session.screen.print('No fault is active.');
      for (const fault of faults) await endFault(session, fault);
      session.reader.onHealed?.();
    },
  },
  {
    name: 'wait',
    usage: 'wait [TIME]',
    description: 'Let time pass (default unit: s). Without a time, wait until the system is quiescent.',
    example: 'wait 500ms',
    argument: 'optional',
    async run({ deployment, screen }, argument) {
      const step = argument === '' ? { until: 'settled' } : { wait: parseDurationFlag('wait', argument, 's').text };
      if (!(await deployment.execute(step))) screen.print('The system did not become quiescent.');
    },
  },
];

/** Describes a fault that is given in scenario syntax. */
export function formatStartedFault(fault: StartedFault['fault']): string {
  const [[kind, value] = [], ...options] = Object.entries(fault);
  if (options.length === 0 && kind === 'partition' && Array.isArray(value))
    return `partition ${value.map((group: string[]) => group.join(' ')).join(' | ')}`;
  if (options.length === 0 && typeof value === 'string') return `${kind} ${value}`;
  const disconnected = findDisconnected(fault);
  if (disconnected !== undefined) return `disconnect ${disconnected}`;
  return JSON.stringify(fault).slice(1, -1).replaceAll('"', '').replace(/[:,]/g, '$& ');
}

/** Returns the node or role that a fault cuts off from all nodes and clients, as an assignment's `fail` does. */
export function findDisconnected({ partition, clients, drop, ...others }: StartedFault['fault']): string | undefined {
  const { isolate } = (partition ?? {}) as { isolate?: unknown };
  const isTotal = clients === true && drop === true && Object.keys(others).length === 0;
  return isTotal && typeof isolate === 'string' ? isolate : undefined;
}

async function namedNodes({ deployment }: ShellSession, argument: string): Promise<NamedNodes> {
  if (/leader/i.test(argument)) await deployment.awaitLeaders();
  return { nodes: deployment.plan.setup.nodes, state: deployment.state };
}

async function startFault(session: ShellSession, fault: StartedFault['fault']): Promise<void> {
  const { deployment, screen } = session;
  await deployment.execute({ fault, as: `fault-${session.faultCount + 1}` });
  session.faultCount++;
  const kind = nodeFaultKind(fault);
  // A killed node keeps running for a moment, in the simulator too, and could still answer the next command.
  if (kind === 'crash' && traitsOfSession(session).recordsTestedProcesses)
    await deployment.waitWhile(() => deployment.state.conditionOf(fault.crash as string) === 'up');
  screen.print(kind ? `${fault[kind]} ${PARTICIPLES[kind]}.` : `Started: ${formatStartedFault(fault)}`);
}

function traitsOfSession({ deployment }: ShellSession): SystemTraits {
  return traitsOf(deployment.plan.scenario.definition.spec);
}

async function endFault(session: ShellSession, { name, fault }: StartedFault): Promise<void> {
  const { deployment, screen } = session;
  await deployment.execute({ heal: name });
  const kind = nodeFaultKind(fault);
  if (kind === undefined) return screen.print(`Ended: ${formatStartedFault(fault)}`);
  const node = fault[kind] as string;
  if (kind === 'pause') return screen.print(`${node} resumed.`);
  const isReady =
    traitsOfSession(session).faultsAwaitRecovery ||
    (await deployment.execute({ until: { message: 'init_ok', from: node } }));
  screen.print(isReady ? `${node} restarted.` : `${node} was restarted, but has not answered "init".`);
}

/** Returns the kind of a fault that crashes or pauses one node at once. */
function nodeFaultKind(fault: StartedFault['fault']): NodeFault | undefined {
  if (Object.keys(fault).length > 1) return undefined;
  return (['crash', 'pause'] as const).find((kind) => typeof fault[kind] === 'string' && /^n\d+$/.test(fault[kind]));
}

/** Each node gets a fault of its own, so that it can be restarted or resumed alone. */
async function startNodeFault(session: ShellSession, kind: NodeFault, argument: string): Promise<void> {
  const nodes = parseNodeArguments(argument, await namedNodes(session, argument));
  for (const { fault } of session.deployment.activeFaults()) {
    const other = nodeFaultKind(fault);
    if (other === undefined || !nodes.includes(fault[other] as string)) continue;
    const remedy = other === 'crash' ? 'restart' : 'resume';
    throw new UsageError(`${fault[other]} is ${PARTICIPLES[other]}. Use "${remedy} ${fault[other]}" first.`);
  }
  for (const node of nodes) await startFault(session, { [kind]: node });
  const { name, spec } = session.system;
  if (kind === 'crash' && !spec.tolerates.crashes)
    session.screen.print(`Note: ${name} does not tolerate crashes, so even correct nodes can now fail a check.`);
}

async function endNodeFault(session: ShellSession, kind: NodeFault, argument: string): Promise<void> {
  const active = session.deployment.activeFaults().filter(({ fault }) => nodeFaultKind(fault) === kind);
  const named = (argument === '' ? [] : parseNodeArguments(argument, await namedNodes(session, argument))).map(
    (node) => {
      const found = active.find(({ fault }) => fault[kind] === node);
      if (found === undefined) throw new UsageError(`${node} was not ${PARTICIPLES[kind]} with "${kind}".`);
      return found;
    },
  );
  if (active.length === 0) throw new UsageError(`no node is ${PARTICIPLES[kind]}.`);
  for (const fault of argument === '' ? active : named) await endFault(session, fault);
}
