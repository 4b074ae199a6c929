import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import type { Transport } from '../../../src/hosts/node-api/transport.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { runScenario } from '../../../src/run/run.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { PYTHON } from './languages.js';

/** Holds `kit.py` and `kit.cjs`, whose `answer(line)` returns a node's reply, and the folder `styles`. */
export const STDIO_TESTDATA = join(PACKAGE_ROOT, 'test/contracts/stdio/testdata');
const PYTHON_IMPORTS = 'import asyncio, json, os, select, selectors, sys, time; from kit import answer\n';
const JAVASCRIPT_IMPORTS = `import fs from 'node:fs'; import readline from 'node:readline'; import { answer } from '${pathToFileURL(STDIO_TESTDATA)}/kit.cjs';\n`;

/** A program's file, or its source without the imports. */
export type StdioProgram = { file: string } | { language: 'python' | 'javascript'; source: string };

export const pythonProgram = (source: string): StdioProgram => ({ language: 'python', source });
export const javascriptProgram = (source: string): StdioProgram => ({ language: 'javascript', source });

export interface StdioScenarioOptions {
  transport?: Transport;
  /** Arguments for the interpreter. */
  flags?: string[];
  /** The number of nodes (default: 2). */
  count?: number;
  /** Replaces top-level keys of the scenario. */
  scenario?: Record<string, unknown>;
}

/** The number of operations in the default scenario. */
export const STDIO_OPERATIONS = 12;

/** Returns functions that run a program as both nodes of a short scenario, in the simulator or in real time. */
export function useStdioPrograms(...pythonFolders: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-stdio-'));
  const { PYTHONUNBUFFERED, PYTHONPATH, PYTHONDONTWRITEBYTECODE } = process.env;
  beforeAll(() => {
    // The variable would hide a missing flush.
    delete process.env.PYTHONUNBUFFERED;
    Object.assign(process.env, {
      PYTHONPATH: [STDIO_TESTDATA, ...pythonFolders, PYTHONPATH].filter(Boolean).join(delimiter),
      PYTHONDONTWRITEBYTECODE: '1',
    });
  });
  afterAll(() => {
    // The worker process goes on to other test files.
    for (const [name, value] of Object.entries({ PYTHONUNBUFFERED, PYTHONPATH, PYTHONDONTWRITEBYTECODE }))
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    discardPooledProcesses();
    rmSync(folder, { recursive: true, force: true });
  });
  let count = 0;

  function fileOf(program: StdioProgram): string {
    if ('file' in program) return program.file;
    const { language, source } = program;
    const isPython = language === 'python';
    // Python's link reads the file again for each incarnation, so one pooled process serves all programs.
    const file = join(folder, isPython ? 'node.py' : `node-${++count}.mjs`);
    const indent = /^\n( *)/.exec(source)?.[1] ?? '';
    writeFileSync(
      file,
      `${isPython ? PYTHON_IMPORTS : JAVASCRIPT_IMPORTS}${source.replaceAll(`\n${indent}`, '\n').trim()}\n`,
    );
    return file;
  }

  function open(
    program: StdioProgram,
    { transport = 'stdio', flags = [], count: nodeCount = 2, scenario }: StdioScenarioOptions = {},
  ) {
    const file = fileOf(program);
    const isPython = file.endsWith('.py');
    const document = {
      scenario: 'stdio',
      system: 'mutex-ledger',
      nodes: { count: nodeCount, run: { command: [isPython ? PYTHON : process.execPath, ...flags, file], transport } },
      workload: { clients: 3, operations: STDIO_OPERATIONS, mix: { balance: 1 } },
      checks: ['protocol'],
      limits: { quiet: '10ms' },
      ...scenario,
    };
    writeFileSync(join(folder, 'scenario.yaml'), JSON.stringify(document));
    return openScenario(join(folder, 'scenario.yaml'));
  }

  return {
    folder,
    simulate: (program: StdioProgram, options?: StdioScenarioOptions) => runInSimulation(open(program, options)),
    runInRealTime: (program: StdioProgram, options?: StdioScenarioOptions, broker = 'embedded') =>
      runScenario(open(program, options), { host: { kind: 'nats', broker }, out: folder }),
  };
}

/** Returns the violations as `rule: summary`, and the number of operations of clients that succeeded. */
export function summarizeStdioRun({ checks, log, broken }: RunResult) {
  const violations = checks.flatMap((check) => check.violations.map(({ rule, summary }) => `${rule}: ${summary}`));
  const ok = log!.kindOf('client', 'ok');
  const succeeded = [...log!.kind].filter(
    (kind, row) => kind === ok && log!.processes[log!.process[row]!]!.role === 'client',
  );
  return { violations, succeeded: succeeded.length, broken };
}
