import { realpathSync } from 'node:fs';
import { constants } from 'node:os';
import { KILL_MARKER, type MemberDiskError, type MemberLoss } from '../../../history/member-losses.js';
import { isCrashExit } from '../../../history/recorded-why.js';
import type { ExitStatus } from '../../../hosts/host.js';
import type { Timer } from '../../../hosts/node-api/program.js';
import type { NodeOutput } from '../../../hosts/sim/simulator.js';
import { createStampedLog, splitStamp } from '../../../hosts/sim/stamped-log.js';
import type { LinkCommand } from '../../simulators/lockstep/environment.js';
import type { MachineSimulator } from '../../simulators/machine-simulator.js';
import type { NativeServer } from '../../simulators/native/program.js';
import { MEMBER_EVENT_VARIABLES, type StopRequest } from '../adapter/api/members.js';
import { upgradeScope } from '../adapter/api/upgrade.js';
import { expandMemberFiles } from '../members/cluster-layout.js';
import { createEventFileUse, createEventSplitter } from '../members/event-files.js';
import { explainWrongAddress } from '../members/listening-ports.js';
import { KEPT_MEMBERS_FOLDER } from '../members/member-files.js';
import type { MemberLine, Reinstallation } from '../members/member-host.js';
import { createReadyWatch } from '../members/ready-watch.js';
import type { MemberServer } from '../real/member-server.js';
import type { MemberTerminal, MemberTerminals } from '../terminal/member-terminals.js';
import { createDiskTrace, type DiskTrace } from './disk-trace.js';
import { emptyDisk, formatMemberExit, installMember, replaceFiles } from './install.js';
import { quoteSimulatedLogFile, readSimulatedLogFiles } from './log-files.js';
import { createMemberProgram, type MemberSetup } from './programs.js';

/** One member on a simulated machine, over the whole run. */
export interface SimulatedMember
  extends Pick<
    MemberServer,
    'name' | 'tail' | 'explainAddress' | 'isListening' | 'hasProcess' | 'listEventFiles' | 'readPrinted'
  > {
  program: LinkCommand;
  install(timeout: number): string | undefined;
  start(): void;
  end(losesPower: boolean, stream?: number): void;
  /** See MemberHost for these three. `problem` is a message for the user. */
  stop(request: StopRequest, then: (isOverdue: boolean) => void): void;
  reinstall(options: Reinstallation): { life: number; problem: string | undefined };
  upgrade(): void;
  pause(paused: boolean): void;
  isPaused(): boolean;
  addCapturedEvent(text: string): void;
  exited(status: ExitStatus): void;
  /** Resets the counts of `diskTrace`. See MemberHost.finishStartup. */
  finishStartup(): void;
  diskTrace: DiskTrace;
  listExecutables(): string[];
  /** Its log begins with this text, which its `migrate` commands have printed. */
  setMigrationOutput(text: string): void;
  /** Returns what its finished incarnations have printed, and its log files. */
  readLogs(): NodeOutput[];
}

export interface SimulatedMemberPorts {
  /** The simulator is created later, because it needs the programs. */
  simulator(): MachineSimulator;
  machine: Pick<NativeServer, 'canStall' | 'timerSlack' | 'sharesStartup' | 'snapshots' | 'onLookup'>;
  terminals: MemberTerminals;
  onEvent(line: MemberLine): void;
  onExit(why: string): void;
  onLoss(loss: MemberLoss): void;
  onDiskError(error: MemberDiskError): void;
}

/** A server that exits after a disk error has done nothing wrong. As under a service manager, it restarts after this many ns. */
const RESTART_DELAY = 500e6;
const LIBRARY_PATH = /\.so(\.|$)|\.dll$/;

export function createSimulatedMember(setup: MemberSetup, ports: SimulatedMemberPorts): SimulatedMember {
  const { simulator } = ports;
  const { name } = setup.scope.member;
  let migrationOutput = '';
  const machine = () => simulator().machineOf(name);
  const listSockets = () => simulator().network.listListeners(name, 'tcp');
  const tail = () => machine().latestCode?.outputTail?.() || quoteSimulatedLogFile(machine().disk);
  const diskTrace = createDiskTrace({
    now: () => simulator().now(),
    onError: (error) => ports.onDiskError({ member: name, ...error }),
  });
  const executables = new Set<string>();
  const killTimes = new Map<number, number>();
  let incarnation = 0;
  let isRunning = false;
  let isPaused = false;
  let restart: Timer | undefined;
  let splitters: ReturnType<typeof createEventSplitter>[];
  let terminal: MemberTerminal | undefined;
  let typedCount = 0;
  /** Set while the member has been asked to stop. */
  let stopping: { deadline: Timer; waiters: ((isOverdue: boolean) => void)[] } | undefined;
  let program = createProgram();
  const fileUse = createEventFileUse(name, setup.group.command);
  const readyWatch = createReadyWatch(setup.group);
  const type = (text: string) => simulator().deliver(name, incarnation, ++typedCount, Buffer.from(text));

  function createProgram(): LinkCommand {
    return createMemberProgram(setup.group.command, setup, {
      ...ports.machine,
      // The members of a group differ only in their settings.
      programId: JSON.stringify([setup.plan.folder, setup.group.command]),
      onCode: (path) => LIBRARY_PATH.test(path) || executables.add(path),
      onTerminalOutput: setup.group.terminal ? (bytes) => terminal!.read(bytes) : undefined,
      onOutput(index, bytes) {
        fileUse.note(MEMBER_EVENT_VARIABLES[index]!, bytes.length);
        for (const text of splitters[index]!(bytes)) ports.onEvent({ member: name, life: incarnation, text });
      },
    });
  }

  function changeScope(scope: MemberSetup['scope']): void {
    setup = { ...setup, scope };
    program = createProgram();
  }

  function end(cause: MemberLoss['cause'], stream?: number, isOverdue = false): void {
    if (isRunning) killTimes.set(incarnation, simulator().now());
    [isRunning, isPaused] = [false, false];
    restart?.cancel();
    terminal?.close();
    const peers = simulator().network.listPeers(name);
    simulator().halt(name, cause === 'power-loss', stream);
    ports.onLoss({ member: name, cause, ...diskTrace.take(), peers });
    stopping?.deadline.cancel();
    for (const then of stopping?.waiters ?? []) then(isOverdue);
    stopping = undefined;
  }

  function stop({ signal, timeout }: StopRequest, then: (isOverdue: boolean) => void): void {
    if (stopping !== undefined) return void stopping.waiters.push(then);
    const deadline = simulator().schedule(simulator().now() + timeout, () => end('stop', undefined, true));
    stopping = { deadline, waiters: [then] };
    if (!isRunning || signal === 'SIGKILL') return end('stop');
    simulator().pause(name, incarnation, false);
    machine().latestCode!.signal!(constants.signals[signal as NodeJS.Signals]);
  }

  function start(): void {
    isRunning = true;
    splitters = MEMBER_EVENT_VARIABLES.map(createEventSplitter);
    incarnation++;
    readyWatch.reset();
    if (setup.group.terminal) terminal = ports.terminals.open(name, incarnation, type);
    simulator().start(name, incarnation, program);
    if (isPaused) simulator().pause(name, incarnation, true);
  }

  return {
    name,
    diskTrace,
    start,
    stop,
    program,
    install: (timeout) => installMember(setup, machine().disk, timeout),
    end: (losesPower, stream) => end(losesPower ? 'power-loss' : 'crash', stream),
    reinstall({ isJoining, timeout }) {
      if (isJoining) changeScope({ ...setup.scope, isJoining });
      emptyDisk(machine().disk);
      const problem = installMember(setup, machine().disk, timeout);
      // These disk calls were not the member's.
      diskTrace.take();
      return { life: incarnation + 1, problem };
    },
    upgrade() {
      const { plan, group, scope } = setup;
      changeScope(upgradeScope(plan.members, scope));
      replaceFiles(machine().disk, expandMemberFiles(group, setup.scope, scope));
      diskTrace.take();
    },
    pause(paused) {
      isPaused = paused;
      simulator().pause(name, incarnation, paused);
    },
    exited(status) {
      isRunning = false;
      const why = formatMemberExit({ ...status, stderrTail: tail() });
      if (stopping !== undefined && !status.afterDiskError && isCrashExit(why)) ports.onExit(why);
      if (stopping !== undefined) return end('stop');
      terminal?.close();
      if (!status.afterDiskError) return ports.onExit(why);
      ports.onLoss({ member: name, cause: 'disk-error', ...diskTrace.take(), peers: [] });
      restart = simulator().schedule(simulator().now() + RESTART_DELAY, start);
    },
    finishStartup() {
      machine().latestCode?.finishStartup?.();
      machine().latestCode?.flushMappings?.();
      diskTrace.counts.clear();
    },
    hasProcess: () => isRunning,
    isPaused: () => isPaused,
    addCapturedEvent: (text) => ports.onEvent({ member: name, life: incarnation, text, isCaptured: true }),
    listEventFiles: fileUse.listOpened,
    readPrinted() {
      const ended = simulator().output.flatMap(({ node, text }) => (node === name ? text : []));
      return [...ended, (isRunning && machine().latestCode?.outputText?.()) || ''].join('\n');
    },
    isListening() {
      const printed = (readyWatch.isWaiting() && machine().latestCode?.outputText?.()) || '';
      for (const line of printed.split('\n')) readyWatch.read(`${splitStamp(line).text}\n`);
      return isRunning && readyWatch.isReady(setup.scope.member, listSockets());
    },
    explainAddress: () => explainWrongAddress(setup.scope, listSockets()),
    tail,
    listExecutables: () => [...executables].filter((path) => path !== realpathSync('/bin/sh')),
    setMigrationOutput(text) {
      migrationOutput = text;
    },
    readLogs() {
      const log = createStampedLog();
      log.append(migrationOutput, 0);
      for (let life = 1; life <= incarnation; life++) {
        const ended = simulator().output.find((one) => one.node === name && one.incarnation === life);
        const text = ended?.text ?? (life === incarnation && isRunning ? machine().latestCode?.outputText?.() : '');
        if (text) log.append(`${text.trimEnd()}\n`, undefined);
        if (killTimes.has(life)) log.append(`${KILL_MARKER}\n`, killTimes.get(life));
      }
      const files = readSimulatedLogFiles(machine().disk).map(({ path, text }) => ({
        file: `${KEPT_MEMBERS_FOLDER}/${name}/${path}`,
        text,
      }));
      return [{ file: `${name}.member.log`, text: log.text() }, ...files].map((one) => ({
        node: name,
        incarnation: 1,
        ...one,
      }));
    },
  };
}
