import { spawn } from 'node:child_process';
import { closeSync, constants, fstatSync, ftruncateSync, openSync } from 'node:fs';
import { type MessagePort, workerData } from 'node:worker_threads';
import { MAX_LOG_BYTES } from '../../../hosts/process/bounded-log.js';
import { describeSpawnError } from '../../../hosts/process/node-process.js';
import { createHangDetector, HANG_CHECK_MS, sampleProcessGroup } from '../../../support/processes/hang-detector.js';
import { signalGroup } from '../../../support/processes/process-groups.js';
import { MONITOR_SLOTS, type MonitorRequest, type ProcessEnd, type SpawnRequest } from './monitor.js';

// This module is the entry point of the monitor thread. See ProcessMonitor.

interface Child {
  request: SpawnRequest;
  exit: Promise<ProcessEnd>;
  hasExited: boolean;
  hang?: string;
}

/** How long a hung process gets to print its stack. */
const STACK_TIMEOUT_MS = 2000;

const { port, shared } = workerData as { port: MessagePort; shared: Int32Array };
const children = new Map<number, Child>();
let watch: { number: number; check(): string | undefined } | undefined;

port.on('message', async (request: MonitorRequest) => {
  port.postMessage(await ('spawn' in request ? start(request.spawn) : reap(request.reap)));
  Atomics.add(shared, MONITOR_SLOTS.replies, 1);
  Atomics.notify(shared, MONITOR_SLOTS.replies);
});

setInterval(() => {
  for (const { request } of children.values()) limitOutput(request.output);
  checkForHang();
}, HANG_CHECK_MS);

async function start(request: SpawnRequest): Promise<number | string> {
  const { command, cwd, environment, output, inPath, outPath } = request;
  const pipeEnds = [openSync(inPath, constants.O_RDONLY), openSync(outPath, constants.O_WRONLY)];
  const closePipeEnds = () => pipeEnds.forEach((descriptor) => void closeSync(descriptor));
  try {
    const stdio = ['ignore' as const, output, output];
    const spawned = spawn(command[0]!, command.slice(1), { cwd, env: environment, detached: true, stdio });
    const pid = spawned.pid ?? (await new Promise<never>((_, reject) => spawned.on('error', reject)));
    const exit = new Promise<ProcessEnd>((resolve) =>
      spawned.on('exit', (code, signal) => {
        child.hasExited = true;
        // Kill any children that the process left behind. They may hold the FIFOs open.
        signalGroup(pid, 'SIGKILL');
        closePipeEnds();
        resolve({ code, signal, ...(child.hang !== undefined && { hang: child.hang }) });
      }),
    );
    const child: Child = { request, exit, hasExited: false };
    children.set(pid, child);
    return pid;
  } catch (error) {
    closePipeEnds();
    return describeSpawnError(error as NodeJS.ErrnoException);
  }
}

async function reap(pid: number): Promise<ProcessEnd> {
  const child = children.get(pid)!;
  if (!child.hasExited) signalGroup(pid, 'SIGKILL');
  const end = await child.exit;
  children.delete(pid);
  return end;
}

function killAfter(ms: number, pid: number, child: Child): void {
  setTimeout(() => child.hasExited || signalGroup(pid, 'SIGKILL'), ms);
}

/** Keeps one byte more than the limit, which tells the reader that output was discarded. */
function limitOutput(file: number): void {
  if (fstatSync(file).size > MAX_LOG_BYTES + 1) ftruncateSync(file, MAX_LOG_BYTES + 1);
}

function checkForHang(): void {
  const pid = Atomics.load(shared, MONITOR_SLOTS.pid);
  const number = Atomics.load(shared, MONITOR_SLOTS.watches);
  const child = children.get(pid);
  if (child === undefined || child.hasExited || child.hang !== undefined) return;
  if (watch?.number !== number) {
    const isStarting = shared[MONITOR_SLOTS.isStarting] === 1;
    watch = { number, check: createHangDetector(child.request.stepLimitMs, isStarting, () => sampleProcessGroup(pid)) };
    return;
  }
  child.hang = watch.check();
  if (child.hang === undefined) return;
  Atomics.store(shared, MONITOR_SLOTS.timedOut, number);
  const stackSignal = shared[MONITOR_SLOTS.stackSignal]!;
  if (stackSignal !== 0) signalGroup(pid, stackSignal);
  killAfter(stackSignal === 0 ? 0 : STACK_TIMEOUT_MS, pid, child);
}
