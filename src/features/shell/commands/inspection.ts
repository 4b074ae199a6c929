import { dirname, join } from 'node:path';
import { writeHtmlReport } from '../../../app/reports/html-file.js';
import { ensureOutputFile } from '../../../app/reports/output-kinds.js';
import { describeHostChoice } from '../../../app/run/host-choice.js';
import { UsageError, unknownValueError } from '../../../app/usage-error.js';
import { quoteShellWord } from '../../../report/escape.js';
import { formatHeadline, renderTerminalReport } from '../../../report/terminal/terminal-report.js';
import { pluralize } from '../../../support/text/pluralize.js';
import type { ShellDeployment } from '../prompt/deployment.js';
import type { ShellSession } from '../prompt/session.js';
import { TRACE_LEVELS } from '../prompt/trace.js';
import { findDisconnected, formatStartedFault } from './faults.js';
import { parseFileArgument, type ShellCommand } from './shell-command.js';

/** The commands that look at the deployment and its history. */
export const INSPECTION_COMMANDS: readonly ShellCommand[] = [
  {
    name: 'status',
    usage: 'status',
    description: 'Show the nodes, the active faults and the next set.',
    example: 'status',
    argument: 'none',
    run: (session) => session.screen.print(...formatStatus(session)),
  },
  {
    name: 'leader',
    usage: 'leader',
    description: 'Show which node leads each cluster, or holds the lock.',
    example: 'leader',
    argument: 'none',
    async run({ system, deployment: { state, awaitLeaders }, screen }) {
      await awaitLeaders();
      if (state.roles.length === 0) screen.print(`${system.name} has no leader.`);
      for (const role of state.roles) screen.print(`${role}: ${state.holderOf(role) ?? 'none'}`);
    },
  },
  {
    name: 'trace',
    usage: 'trace on|off|all',
    description: 'Print messages and local events with their clocks. "all" includes heartbeats.',
    example: 'trace on',
    argument: 'required',
    completes: TRACE_LEVELS,
    run(session, argument) {
      const level = TRACE_LEVELS.find((name) => name === argument.toLowerCase());
      if (level === undefined) throw unknownValueError('trace level', argument, TRACE_LEVELS);
      session.trace = level;
    },
  },
  {
    name: 'check',
    usage: 'check',
    description: 'Check the history so far. It can fail, but only a finished run can pass.',
    example: 'check',
    argument: 'none',
    async run({ deployment, screen }) {
      const { report, history } = await deployment.check();
      // Until the run ends, every check without a violation is unknown, and a table of those would say nothing.
      if (report.verdict === 'fail' || deployment.run.endReason() !== undefined)
        screen.write(renderTerminalReport(report, history, screen.layout()));
      else screen.write(`${formatHeadline(report, screen.layout()).join('\n')}\n`);
    },
  },
  {
    name: 'report',
    usage: 'report [FILE]',
    description: 'Write an HTML report of the history so far.',
    example: 'report session.html',
    argument: 'optional',
    completes: 'files',
    async run({ deployment, screen }, argument) {
      const file =
        argument === '' ? join(dirname(deployment.run.path ?? ''), 'report.html') : parseFileArgument(argument);
      ensureOutputFile('report', file, 'html');
      const { report, history } = await deployment.check();
      if (history === undefined) throw new UsageError('there is no history, because the cluster did not start.');
      writeHtmlReport('report', file, report, history);
      screen.print(`Wrote ${file}.`);
    },
  },
  {
    name: 'save',
    usage: 'save FILE',
    description: "Write this cluster's operations, faults and results as a scenario.",
    example: 'save session.yaml',
    argument: 'required',
    completes: 'files',
    run({ deployment, screen, program }, argument) {
      const file = parseFileArgument(argument);
      if (!deployment.isUsed())
        throw new UsageError('there is nothing to save, because nothing has run on this cluster.');
      ensureOutputFile('save', file, 'session');
      screen.print(`Saved. To run it: ${[...program, ...deployment.save(file)].map(quoteShellWord).join(' ')}`);
    },
  },
];

/** Says what is running and where, such as `paxos-bank with 9 nodes in simulation`. */
export function formatDeploymentHeading({ system, deployment: { plan } }: ShellSession): string {
  return `${system.name} with ${pluralize(plan.setup.nodes.length, 'node')} ${describeHostChoice(plan.hostChoice, plan.scenario)}`;
}

function formatStatus(session: ShellSession): string[] {
  const { deployment, loaded } = session;
  const formatNodes = (nodes: readonly string[]) => nodes.map((node) => formatNode(deployment, node)).join(', ');
  const endReason = deployment.run.endReason();
  const nextSet = loaded?.sets[loaded.next];
  const rows = [
    ...(deployment.groups === undefined
      ? [['nodes', formatNodes(deployment.plan.setup.nodes)]]
      : Object.entries(deployment.groups).map(([name, { nodes }]) => [name, formatNodes(nodes)])),
    ...deployment.activeFaults().map(({ fault }) => ['fault', formatStartedFault(fault)]),
    ...(loaded ? [['input', `${loaded.file}, ${nextSet ? `next is set ${nextSet.name}` : 'no set is left'}`]] : []),
    ...(endReason === undefined ? [] : [['ended', endReason]]),
    ['history', deployment.run.path ?? ''],
  ];
  return [
    `${formatDeploymentHeading(session)}, ${pluralize(deployment.run.progress().completed, 'operation')} completed`,
    ...rows.map(([label, text]) => `  ${label!.padEnd(7)}  ${text}`),
  ];
}

function formatNode({ state, activeFaults }: ShellDeployment, node: string): string {
  const faults = activeFaults().map(({ fault }) => fault);
  let condition: string = faults.some(({ pause }) => pause === node) ? 'paused' : state.conditionOf(node);
  // The events of a member are those of its adapter, which stays up.
  if (faults.some(({ crash, ...timing }) => crash === node && Object.keys(timing).length === 0)) condition = 'crashed';
  if (condition === 'up' && faults.some((fault) => findDisconnected(fault) === node)) condition = 'disconnected';
  const roles = state.roles.filter((role) => state.holderOf(role) === node).map((role) => role.split(' ')[0]);
  return `${node} ${condition}${roles.length === 0 ? '' : ` (${roles.join(', ')})`}`;
}
