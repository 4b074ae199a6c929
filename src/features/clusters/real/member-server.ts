import { chownSync, fchownSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { KILL_MARKER } from '../../../history/member-losses.js';
import { isCrashExit } from '../../../history/recorded-why.js';
import { createBoundedLog } from '../../../hosts/process/bounded-log.js';
import { createOutputFile } from '../../../hosts/process/output-file.js';
import { STOP_GRACE_MS, UTILITY_TIMEOUT_MS } from '../../../support/processes/child-processes.js';
import { withDeadline } from '../adapter/adapter.js';
import type { TemplateScope } from '../adapter/api/member-template.js';
import {
  MEMBER_EVENT_VARIABLES,
  type MemberGroupSection,
  type MembersSection,
  type StopRequest,
} from '../adapter/api/members.js';
import { upgradeScope } from '../adapter/api/upgrade.js';
import {
  awaitProgramOnStop,
  expandMemberCommand,
  expandMemberFiles,
  expandMemberVariables,
  listInitialFiles,
  type MemberFiles,
} from '../members/cluster-layout.js';
import type { OpenedEventFile } from '../members/event-files.js';
import {
  explainWrongAddress,
  findSurvivingPort,
  hasOwnPort,
  listListeningSockets,
  sharesOwnNetwork,
} from '../members/listening-ports.js';
import { quoteLatestLogFile } from '../members/member-files.js';
import type { MemberLine, Reinstallation } from '../members/member-host.js';
import { createReadyWatch } from '../members/ready-watch.js';
import type { MemberTerminal, MemberTerminals } from '../terminal/member-terminals.js';
import { type MemberProcess, type MemberProcessOptions, startMemberProcess } from './member-process.js';
import { openPseudoTerminal, type PseudoTerminal } from './pseudo-terminal.js';
import { createServerEvents } from './server-events.js';

export type MemberState = 'running' | 'paused' | 'down';

/** One member over the whole run: its folder, its log and its current process. */
export interface MemberServer {
  name: string;
  dir: string;
  mark: number;
  /** Writes the files and runs `install`. Rejects with a message for the user. */
  install(timeoutMs: number): Promise<void>;
  /** The steps of migration.ts. They count as no incarnation. */
  migration: {
    serve(onExit: (why: string) => void): void;
    /** `why` is undefined if the command succeeds. */
    run(command: string, onExit: (why?: string) => void): void;
    /** Stops the server, and makes its folder durable. Returns false if it had to be killed. */
    finish(timeoutMs: number): Promise<boolean>;
  };
  /** Starts, pauses, resumes or kills the server. A server that has exited by itself stays down. */
  setState(state: MemberState): Promise<void>;
  /** See MemberHost for these three. `reinstall` returns the number of the next incarnation. */
  stop(request: StopRequest): Promise<{ isOverdue: boolean }>;
  reinstall(options: Reinstallation): Promise<number>;
  upgrade(section: MembersSection): Promise<void>;
  /** Returns the end of the output since the last start, or else that of a log file. */
  tail(): string;
  /** Explains that the server listens elsewhere than its clients expect, if that can be seen. */
  explainAddress(): string | undefined;
  /** Whether the server is ready, or runs and has no port that could show that. */
  mayAnswer(): boolean;
  /** Whether one of its ports is open, even if it has not printed that it is ready. */
  hasOpenPort(): boolean;
  /** A store counts as listening only once it is known to be the run's own. */
  isListening(): boolean;
  /** Returns the files that the server's processes execute now. */
  listExecutables(): Promise<string[]>;
  hasProcess(): boolean;
  /** Yields the new lines of its event files. */
  readEvents(): Iterable<MemberLine>;
  /** The first of its current processes. */
  pid(): number | undefined;
  /** The same, with that of a migration. */
  listRoots(): number[];
  /** `openPaths` are the files that the members have open now. */
  listEventFiles(openPaths?: readonly string[]): OpenedEventFile[];
  /** Returns the output of all its incarnations. */
  readPrinted(): string;
  /** Rejects if it turns out that pauses cannot have reached the server. */
  close(): Promise<void>;
}

export interface MemberServerOptions extends Omit<MemberProcessOptions, 'dir' | 'output' | 'stdin' | 'wrapper'> {
  group: MemberGroupSection;
  scope: TemplateScope;
  /** The run's folder. */
  logFolder: string;
  terminals: MemberTerminals;
  /** Returns the wrapper of the member's lossy disk, once that is mounted. */
  findWrapper(): readonly string[];
  /** See StoreGuard. */
  isUnproven(member: string): boolean;
  /** The run's clock, for the times of the log lines. */
  now(): number;
  /** Called if the server exits by itself, with its status and its last output. */
  onExit(why: string): void;
}

const FOREGROUND_ADVICE =
  'The command must stay in the foreground. Turn off any option that makes it a daemon. That daemon may still be running.';
const NOT_FOUND = 127;
const DISCARDED_EVENTS = Object.fromEntries(MEMBER_EVENT_VARIABLES.map((name) => [name, '/dev/null']));

export function createMemberServer(options: MemberServerOptions): MemberServer {
  let { scope } = options;
  const { group, logFolder, now, owner, onExit } = options;
  const { name, dir } = scope.member;
  const logPath = join(logFolder, `${name}.member.log`);
  const log = createOutputFile(logPath, now);
  const output = new PassThrough();
  log.capture(output);
  // The log is masked, but the search for exceptions needs the raw text.
  const printed: Buffer[] = [];
  output.on('data', createBoundedLog((bytes) => void printed.push(bytes)).append);
  let current: MemberProcess | undefined;
  let migrationJob: MemberProcess | undefined;
  let state: MemberState = 'down';
  let hasFailed = false;
  let startedMs = 0;
  let wasPaused = false;
  let isInstalling = false;
  let incarnation = 0;
  const events = createServerEvents(name, dir, group.command, owner);
  let terminal: MemberTerminal | undefined;
  const isIsolated = options.prefix.length > 0;
  const readyWatch = createReadyWatch(group);
  output.on('data', readyWatch.read);

  function run(template: string, stdin: MemberProcessOptions['stdin'], variables = {}): MemberProcess {
    const environment = { ...options.environment, ...expandMemberVariables(group, scope), ...variables };
    startedMs = Date.now();
    log.resetTail();
    const command = expandMemberCommand(template, scope);
    return startMemberProcess(template === group.command ? awaitProgramOnStop(command) : command, {
      ...options,
      dir,
      output,
      stdin,
      environment,
      wrapper: options.findWrapper(),
    });
  }

  function tail(): string {
    return log.tail().split(KILL_MARKER).at(-1)!.trim() || quoteLatestLogFile(dir, startedMs);
  }

  async function describeExit(code: number | null): Promise<string> {
    await setImmediate();
    return [`code ${code}`, tail() || []].flat().join(': ');
  }

  async function openTerminal(life: number): Promise<PseudoTerminal> {
    let reader: MemberTerminal | undefined;
    const opened = await openPseudoTerminal((bytes) => {
      output.write(bytes);
      reader?.read(bytes);
    });
    if (owner !== undefined) fchownSync(opened.fd, owner, owner);
    terminal = reader = options.terminals.open(name, life, opened.type);
    return opened;
  }

  async function start(): Promise<void> {
    const stdin = group.terminal ? await openTerminal(incarnation + 1) : 'pipe';
    const files = events.open(++incarnation);
    readyWatch.reset();
    const started = run(group.command, stdin, files.environment);
    current = started;
    void started.exited.then(async (code) => {
      if (current !== started) return;
      [current, hasFailed] = [undefined, true];
      terminal?.close();
      onExit(await describeExit(code));
    });
  }

  async function end(signal = 'SIGKILL', graceMs = STOP_GRACE_MS): Promise<'ended' | 'overdue' | 'survived'> {
    const ending = current;
    current = undefined;
    terminal?.close();
    if (ending === undefined) return 'ended';
    let isOverdue = false;
    if (signal !== 'SIGKILL') {
      await ending.signal('SIGCONT');
      await ending.signal(signal as NodeJS.Signals);
      isOverdue = await Promise.race([ending.exited.then(() => false), sleep(graceMs, true, { ref: false })]);
    }
    if (!(await ending.kill())) return 'survived';
    return isOverdue ? 'overdue' : 'ended';
  }

  /** Throws if the server has survived. No process can leave a PID namespace, so only members without one are probed. */
  async function confirmPortsClosed(): Promise<void> {
    const port = isIsolated ? undefined : await findSurvivingPort(scope.member);
    if (port !== undefined)
      throw new Error(
        `port ${port} of the member ${name} still answers after its command was killed, so faults do not reach the server. ${FOREGROUND_ADVICE}`,
      );
  }

  async function takeDown(signal?: string, graceMs?: number): Promise<{ isOverdue: boolean }> {
    const outcome = await end(signal, graceMs);
    if (outcome === 'survived')
      throw new Error(
        `the member ${name} did not exit after SIGKILL. Check whether it runs as another user, or waits for a disk that hangs`,
      );
    await confirmPortsClosed();
    output.write(`${KILL_MARKER}\n`);
    return { isOverdue: outcome === 'overdue' };
  }

  function writeFiles(folder: string, files: MemberFiles): void {
    mkdirSync(folder, { mode: 0o700 });
    for (const [file, text] of files) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    if (owner !== undefined)
      for (const path of ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })])
        chownSync(join(folder, path), owner, owner);
  }

  async function runToEnd(template: string, what: string, timeoutMs: number, variables = {}): Promise<void> {
    const started = run(template, 'ignore', variables);
    [current, isInstalling] = [started, true];
    const code = await withDeadline(started.exited, performance.now() + timeoutMs, `${what} (members.timeout)`);
    [current, isInstalling] = [undefined, false];
    if (code !== 0) throw new Error(`${what} exited with ${await describeExit(code)}`);
  }

  async function runInstall(timeoutMs: number): Promise<void> {
    if (group.install !== undefined) await runToEnd(group.install, `the install command of ${name}`, timeoutMs);
  }

  /** Copies files into the folder, after the command `first`. A lossy disk sees only what passes through the member's own mount. */
  async function changeFolder(first: string, files: MemberFiles): Promise<void> {
    const staging = `${dir}.files`;
    rmSync(staging, { recursive: true, force: true });
    writeFiles(staging, files);
    const command = `${first} && cp -R "$STAGING/." .${options.findWrapper().length > 0 ? ' && sync -f .' : ''}`;
    await runToEnd(command, `changing the folder of ${name}`, UTILITY_TIMEOUT_MS, { STAGING: staging });
  }

  function testSockets(test: typeof hasOwnPort): boolean {
    // A process that has just started is still in this machine's network, where another server may have the port.
    if (current?.pid === undefined || (isIsolated && sharesOwnNetwork(current.pid))) return false;
    return test(scope.member, listListeningSockets(current.pid, startedMs));
  }
  const isReady = () => testSockets(readyWatch.isReady);

  return {
    name,
    dir,
    mark: options.mark,
    tail,
    explainAddress: () =>
      isIsolated && current?.pid !== undefined
        ? explainWrongAddress(scope, listListeningSockets(current.pid))
        : undefined,
    mayAnswer: () =>
      current !== undefined && !isInstalling && (Object.keys(scope.member.ports).length === 0 || isReady()),
    hasOpenPort: () => !isInstalling && testSockets(hasOwnPort),
    isListening: () => !options.isUnproven(name) && isReady(),
    pid: () => current?.pid,
    listRoots: () => [current, migrationJob].flatMap((one) => one?.pid ?? []),
    listEventFiles: events.listFiles,
    readPrinted: () => Buffer.concat(printed).toString(),
    listExecutables: async () => current?.listExecutables() ?? [],
    hasProcess: () => current !== undefined,
    readEvents: events.read,
    async install(timeoutMs) {
      writeFiles(dir, listInitialFiles(group, scope));
      await runInstall(timeoutMs);
    },
    migration: {
      serve(then) {
        readyWatch.reset();
        current = run(group.command, 'pipe', DISCARDED_EVENTS);
        void current.exited.then(describeExit).then(then);
      },
      run(command, then) {
        migrationJob = run(command, 'ignore', DISCARDED_EVENTS);
        void migrationJob.exited.then(async (code) => then(code === 0 ? undefined : await describeExit(code)));
      },
      async finish(timeoutMs) {
        migrationJob = undefined;
        const outcome = await end(group.stopSignal ?? 'SIGTERM', timeoutMs);
        await changeFolder('true', []);
        return outcome === 'ended';
      },
    },
    async stop({ signal, timeout }) {
      [state, hasFailed] = ['down', false];
      const stopping = current;
      if (stopping === undefined) return { isOverdue: false };
      const outcome = await takeDown(signal, timeout / 1e6);
      const why = await describeExit(await stopping.exited);
      if (isCrashExit(why)) onExit(why);
      return outcome;
    },
    async reinstall({ isJoining, timeout }) {
      if (isJoining) scope = { ...scope, isJoining };
      await changeFolder('chmod -R u+rwX . && find . -mindepth 1 -delete', listInitialFiles(group, scope));
      await runInstall(timeout / 1e6);
      // As after the first installation, a power loss cannot undo it.
      if (group.install !== undefined) await changeFolder('true', []);
      return incarnation + 1;
    },
    async upgrade(section) {
      const earlier = scope;
      scope = upgradeScope(section, scope);
      const files = expandMemberFiles(group, scope, earlier);
      if (files.length > 0) await changeFolder('true', files);
    },
    async setState(wanted) {
      if (wanted === state || hasFailed) return;
      const previous = state;
      state = wanted;
      wasPaused ||= wanted === 'paused';
      if (wanted === 'down') return void (await takeDown());
      if (previous === 'down') await start();
      if (wanted === 'paused' || previous === 'paused')
        await current?.signal(wanted === 'paused' ? 'SIGSTOP' : 'SIGCONT');
    },
    async close() {
      await migrationJob?.kill();
      await end(group.stopSignal);
      await setImmediate();
      log.close();
      if (wasPaused) await confirmPortsClosed();
    },
  };
}

export const LOGIN_ADVICE =
  'In real time, Redis and NATS have a generated password. It is in REDIS_URL and NATS_URL, and also in REDIS_PASSWORD and NATS_TOKEN. The npm package nats needs "token: process.env.NATS_TOKEN". If the program cannot log in, give the group password: "".';

/** Returns advice for a member that exits before the run has begun. `why` is the argument of `onExit`. */
export function adviseOnEarlyExit(why: string): string {
  if (/^code 0\b/.test(why))
    return `\n${FOREGROUND_ADVICE}\nA command that should run only once belongs under members.migrate.`;
  if (/address already in use|EADDRINUSE/i.test(why))
    return '\nEach port must come from members.ports. If it does, another program has just taken it, so run again.';
  if (/password authentication failed|Access denied for user|database ".*" does not exist/.test(why))
    return '\nIf the program has a login of its own, give the group that "user", "password" and "database".';
  return why.startsWith(`code ${NOT_FOUND}`)
    ? '\nInstall the program, or list its folder under members.path.'
    : adviseOnLogin(why);
}

export function adviseOnLogin(output: string): string {
  return /NOAUTH|Authentication required|Authorization.Violation/i.test(output) ? `\n${LOGIN_ADVICE}` : '';
}

const QUOTED_LINES = 5;

/** See MemberHost.explainNoService. */
export function explainSilentServers(
  servers: readonly Pick<MemberServer, 'name' | 'tail' | 'explainAddress'>[],
  member?: string,
): string {
  const wrongAddress = servers.map((server) => server.explainAddress()).find(Boolean);
  const { name, tail } = servers.find((server) => server.name === member) ?? servers[0]!;
  const end = tail().trimEnd().split('\n').slice(-QUOTED_LINES).join('\n');
  const log = end === '' ? `${name} has printed nothing.` : `The log of ${name} ends with:\n${end}`;
  return wrongAddress === undefined ? log : `${wrongAddress}\n${log}`;
}
