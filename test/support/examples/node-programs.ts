import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** The module `kit.cjs`, with the parts of a node that most tests do not care about. */
const KIT = `
const { TOUCHSTONE_IN: IN, TOUCHSTONE_OUT: OUT, TOUCHSTONE_DATA_DIR: DATA } = process.env;
const LOGIN = { servers: process.env.TOUCHSTONE_NATS_URL, user: process.env.TOUCHSTONE_NATS_USER, pass: process.env.TOUCHSTONE_NATS_PASSWORD };
function reply(connection, { src, dest, body }) {
  const answer = body.type === 'init' ? { type: 'init_ok' } : { type: 'error', code: 10, text: 'no' };
  const envelope = { src: dest, dest: src, body: { ...answer, in_reply_to: body.msg_id } };
  connection.publish(OUT + '.' + src, JSON.stringify(envelope));
}
async function serve() {
  const connection = await require('nats').connect(LOGIN);
  connection.subscribe(IN, { callback: (_, message) => reply(connection, message.json()) });
  return connection;
}
const log = console.log;
module.exports = { IN, OUT, DATA, LOGIN, reply, serve, log };
`;
const IMPORT_KIT = "import fs from 'node:fs'; import { IN, OUT, DATA, LOGIN, reply, serve, log } from '../kit.cjs';";

/** The source of `node.mjs`, or several files by name. The first is the entry point. */
export type NodeProgramFiles = string | Record<string, string>;

interface SimulationOptions {
  /** The scenario's faults, in YAML. */
  faults?: string;
  seed?: number;
  /** Returns the command for an entry point. By default, one pooled process imports each test's program. */
  command?: (entryPoint: string) => string[];
}

/** Returns functions that run a JavaScript program as the only node of a short scenario. */
export function useNodePrograms() {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-node-'));
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  afterAll(() => {
    discardPooledProcesses();
    rmSync(folder, { recursive: true, force: true });
  });

  function write(path: string, text: string): string {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }
  write(join(folder, 'kit.cjs'), KIT);
  const dispatcher = write(
    join(folder, 'dispatcher.mjs'),
    "import fs from 'node:fs'; await import(fs.readFileSync(new URL('entry-point', import.meta.url), 'utf8'));",
  );

  /** A program that is one string gets the imports in its first line. Returns the entry point. */
  function writeProgram(program: NodeProgramFiles): string {
    const files = typeof program === 'string' ? { 'node.mjs': IMPORT_KIT + program } : program;
    const programFolder = mkdtempSync(join(folder, 'program-'));
    return Object.entries(files).map(([name, text]) => write(join(programFolder, name), text))[0]!;
  }

  function simulate(program: NodeProgramFiles, { faults = '[]', seed = 1, command }: SimulationOptions = {}) {
    const entryPoint = writeProgram(program);
    write(join(folder, 'entry-point'), entryPoint);
    const scenario = write(
      join(folder, 'scenario.yaml'),
      `{scenario: one node, system: paxos-bank, seed: ${seed}, nodes: {count: 1}, checks: [protocol], faults: ${faults},
        steps: [{wait: 3s}]}`,
    );
    return runInSimulation(
      withNodeCommand(openScenario(scenario), command?.(entryPoint) ?? [process.execPath, dispatcher]),
    );
  }

  /** Returns the lines that the program prints in all its incarnations, without their time stamps. */
  const printed = (program: NodeProgramFiles, options?: SimulationOptions) => printedLines(simulate(program, options));

  /** Runs the program without the simulator. It must not connect to a broker. */
  function runForReal(
    program: NodeProgramFiles,
    command = (entryPoint: string) => [process.execPath, entryPoint],
  ): { lines: string[]; code: number | null } {
    const env = { ...process.env, TOUCHSTONE_DATA_DIR: mkdtempSync(join(folder, 'data-')) };
    const [executable, ...args] = command(writeProgram(program));
    const { stdout, status } = spawnSync(executable!, args, { env, encoding: 'utf8' });
    return { lines: stdout.split('\n').slice(0, -1), code: status };
  }

  /** Expects the same output and exit code with and without the simulator. Returns the output. */
  function expectSameAsReal(program: NodeProgramFiles, options?: SimulationOptions): string[] {
    const result = simulate(program, options);
    const real = runForReal(program, options?.command);
    expect({ lines: printedLines(result), code: firstExitCode(result) }).toEqual(real);
    return real.lines;
  }

  return { simulate, printed, runForReal, expectSameAsReal };
}

export function printedLines({ output = [] }: RunResult): string[] {
  const text = output.map((incarnation) => incarnation.text).join('');
  return text
    .replace(/^\[t=[\d.]+\] /gm, '')
    .split('\n')
    .slice(0, -1);
}

/** Returns the history's events as they are stored. */
export function storedEvents({ bytes }: RunResult): Record<string, unknown>[] {
  const lines = Buffer.from(bytes!).toString().trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

/** Returns the exit code of the first incarnation that ended by itself. */
export function firstExitCode(result: RunResult): number {
  return Number(/^code (\d+)/.exec(String(storedEvents(result).find(({ k }) => k === 'exit')?.why))?.[1]);
}
