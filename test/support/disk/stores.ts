import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** Small servers that keep a set on their disk, and the projects that run them as members. */

const TESTDATA = join(PACKAGE_ROOT, 'test/support/disk/testdata');

/** The styles of testdata/logs.c that survive every crash, power loss and failed sync. */
export const CORRECT_LOGS = [
  'append',
  'preallocated-dsync',
  'commit',
  'commit-attribute',
  'rename',
  'mmap',
  'mmap-again',
  'aio',
  'syncfs',
];

const COMPILER_ARGUMENTS = {
  logs: ['server.c', 'logs.c'],
  sqlite: ['server.c', 'sqlite.c', '-lsqlite3'],
  libraft: ['libraft.c', '-lraft', '-luv'],
};

export type StoreKind = keyof typeof COMPILER_ARGUMENTS | 'bbolt';

/** Returns the path of the program. */
export function buildStore(folder: string, kind: StoreKind): string {
  const program = join(folder, kind);
  if (kind === 'bbolt')
    execFileSync('go', ['build', '-buildvcs=false', '-o', program], { cwd: join(TESTDATA, 'bbolt') });
  else execFileSync('cc', ['-o', program, ...COMPILER_ARGUMENTS[kind]], { cwd: TESTDATA });
  return program;
}

/** Writes a system file into a new folder, and returns its path. */
export function writeStoreSystem(parent: string, command: string, members: object = {}): string {
  const path = join(mkdtempSync(join(parent, 'store-')), 'system.yaml');
  const system = {
    name: 'store',
    extends: 'g-set',
    adapter: join(PACKAGE_ROOT, 'examples/libraries/adapter.mjs'),
    limits: { patience: '5s' },
    members: { ports: ['client'], command: `${command} {host} {port.client}`, ...members },
  };
  writeFileSync(path, JSON.stringify(system));
  return path;
}

/** Writes a scenario into a new folder, and returns its path. */
export function writeStoreScenario(parent: string, system: string, fields: object): string {
  const path = join(mkdtempSync(join(parent, 'scenario-')), 'scenario.yaml');
  writeFileSync(path, JSON.stringify({ system, ...fields }));
  return path;
}

/** Returns faults that cut the power about `count` times within `seconds`, mostly while a sync is running. */
export function createPowerLosses(count: number, seconds: number, { tears }: { tears: boolean }): object[] {
  const always = { at: '0ms', for: `${seconds}s` };
  const aimed = Array.from({ length: count }, (_, index) => ({
    when: {
      disk: index % 2 === 0 ? 'sync' : 'write',
      since: `${Math.round((1000 * seconds * index) / count)}ms`,
      nth: 1 + (index % 5),
      after: `${1 + (index % 3)}ms`,
    },
    for: '1ms',
    [index % 4 === 3 ? 'crash' : 'power-loss']: 'all',
  }));
  return [
    { ...always, 'slow-sync': 'all', by: { uniform: ['0ms', '8ms'] } },
    ...(tears ? [{ ...always, 'torn-write': 'all' }] : []),
    ...aimed,
  ];
}
