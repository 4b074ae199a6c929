import { connectNats } from '../../../nats/client.js';
import { joinSubjects } from '../../../nats/join-users.js';
import type { ExitStatus } from '../../host.js';
import { createLocalLauncher } from '../node-launcher.js';
import type { NodeProcess } from '../node-process.js';
import { openControlChannel } from './control-channel.js';
import { type MachineCommand, type MachineReport, parseMachineCommand } from './messages.js';
import type { JoinGrant } from './redeem-ticket.js';
import type { Ticket } from './ticket.js';

export interface ServeNodeOptions {
  ticket: Ticket;
  grant: JoinGrant;
  /** Program and arguments, chosen on this machine. */
  command: readonly string[];
  /** What the node inherits on this machine. */
  environment: Record<string, string>;
  /** An existing folder, as an absolute path, for the node's logs and data. */
  folder: string;
  /** Receives a line for each thing that happens to the node. */
  log(line: string): void;
  signal: AbortSignal;
}

export type ServeOutcome = { kind: 'ended' | 'interrupted' } | { kind: 'lost'; why: string };

/** Much longer than the harness's limit, because the harness may be busy with a large history. */
const SILENCE_LIMIT_MS = 120_000;

/** Starts and signals one node as the run commands. Resolves when the run has ended or is lost, and the node has exited. */
export async function serveNode(options: ServeNodeOptions): Promise<ServeOutcome> {
  const { ticket, grant, command, environment, folder, log, signal } = options;
  const { run, node } = ticket;
  const isUserLogin = ticket.access !== 'ticket';
  const launcher = createLocalLauncher({
    run,
    node,
    command,
    folder,
    url: grant.url,
    isUserLogin,
    extras: { environment },
  });
  const client = await connectNats(grant.url, grant.login, `touchstone-join-${node}`).catch((error: Error) => error);
  if (client instanceof Error) return { kind: 'lost', why: client.message };

  let latest: { incarnation: number; process: NodeProcess; exited: Promise<void> } | undefined;
  let isRunning = false;
  let finish: (outcome: ServeOutcome) => void = () => {};
  const finished = new Promise<ServeOutcome>((resolve) => (finish = resolve));
  const { up, down } = joinSubjects(run, node);
  const channel = openControlChannel<MachineReport>(client, {
    inbox: down,
    outbox: up,
    silenceLimitMs: SILENCE_LIMIT_MS,
    onLost: (why) => finish({ kind: 'lost', why }),
    onMessage(data) {
      const parsed = parseMachineCommand(data);
      if (parsed !== undefined) execute(parsed);
    },
  });

  function execute(order: MachineCommand): void {
    if (order.type === 'end')
      finish(order.wasLost ? { kind: 'lost', why: 'it stopped hearing from this machine' } : { kind: 'ended' });
    else if (order.type === 'start') start(order);
    else if (isRunning && order.incarnation === latest?.incarnation) {
      if ('on' in order) latest.process[order.type](order.on);
      else latest.process[order.type]();
      if (order.type === 'pause') log(`${node} ${order.on ? 'paused' : 'resumed'}`);
    }
  }

  function start({ incarnation, login }: MachineCommand & { type: 'start' }): void {
    if (isRunning) return;
    let resolveExited: () => void = () => {};
    const exited = new Promise<void>((resolve) => (resolveExited = resolve));
    const onExit = (status: ExitStatus): void => {
      isRunning = false;
      channel.send({ type: 'exited', incarnation, status });
      log(`${node} ${describeExit(status)}`);
      resolveExited();
    };
    try {
      latest = { incarnation, exited, process: launcher.start(incarnation, isUserLogin ? grant.login : login, onExit) };
      isRunning = true;
      log(`${node} started (incarnation ${incarnation})`);
    } catch (error) {
      onExit({ code: null, signal: null, planned: false, neverStarted: true, stderrTail: (error as Error).message });
    }
  }

  const interrupt = () => finish({ kind: 'interrupted' });
  if (signal.aborted) interrupt();
  signal.addEventListener('abort', interrupt);
  const outcome = await finished;
  signal.removeEventListener('abort', interrupt);
  // The run must learn of this before the node's exit, which it would otherwise blame on the node.
  channel.send({ type: 'leave' });
  channel.close();
  if (isRunning) latest?.process.kill();
  await latest?.exited;
  await client.close();
  return outcome;
}

function describeExit({ code, signal, planned, neverStarted, stderrTail }: ExitStatus): string {
  if (neverStarted) return `could not be started: ${stderrTail}`;
  if (planned) return signal === 'SIGKILL' ? 'killed' : 'stopped';
  return `exited unexpectedly (${signal ?? `code ${code}`})`;
}
