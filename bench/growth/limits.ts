/** Exceeds each limit on an input, by far where that is possible, and measures the refusal. */
import { rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { minimalHeader } from '../../src/history/io/hand-written.js';
import { quoteShellWord } from '../../src/report/escape.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { measureCommand } from '../measure-command.js';

const MAX_SECONDS = 2;
const MAX_MEGABYTES = 500;
const MIB = 2 ** 20;

interface LimitRow {
  /** The arguments. `FILE` stands for the input. */
  args: string[];
  file?: { name: string; content(): string | Buffer; size?: number };
  /** A shell command that writes standard input. It runs after the file has been written, and may name it. */
  pipedFrom?: string;
  /** A part of the refusal. */
  message: string;
  /** Default: 2. */
  exitCode?: number;
}

const repeat = (count: number, create: (i: number) => string, separator = '') =>
  Array.from({ length: count }, (_, i) => create(i)).join(separator);

const scenario = (message: string, content: () => string, size?: number): LimitRow => ({
  args: ['run', 'FILE', '--sim'],
  file: { name: 'scenario.yaml', content, ...(size && { size }) },
  message,
});

/** With `size`, the rest of the file is a hole, which takes no space. */
const log = (name: string, message: string, content: () => string | Buffer, size?: number): LimitRow => ({
  args: ['check', 'FILE'],
  file: { name, content, ...(size && { size }) },
  message,
});

/** Returns gzip data that expands to `start`, followed by 5 GiB of `line`. */
function compressHuge(start: string, line: string): Buffer {
  const member = gzipSync(line.repeat(Math.ceil((8 * MIB) / line.length)));
  return Buffer.concat([gzipSync(start), ...Array(640).fill(member)]);
}

const header = (keys: object = {}) => `${JSON.stringify({ ...minimalHeader(), nodes: ['n1'], ...keys })}\n`;
const BANK = 'system: bank\nworkload: {operations: 5}\n';
const EDN = '{:type :invoke, :process 0, :f :read, :value nil}\n';
const TEXT = '0\t:invoke\t:read\tnil\n';
const ALIAS_CHAIN = repeat(9, (i) => `x-${i + 1}: &a${i + 1} [${repeat(10, () => `*a${i}`, ',')}]\n`);

const SCENARIO_LIMITS: Record<string, LimitRow> = {
  'scenario: 1 MiB': scenario('larger than 1 MiB', () => BANK, 2 ** 32),
  'scenario: 32 levels': scenario('32', () => `${BANK}x-a: ${'['.repeat(500_000)}${']'.repeat(500_000)}`),
  'scenario: values from aliases': scenario('more than 100000 values', () => `${BANK}x-0: &a0 1\n${ALIAS_CHAIN}`),
  'scenario: 4 MiB from aliases': scenario(
    'aliases add more than 4 MiB',
    () => `${BANK}x-s: &s ${'x'.repeat(500_000)}\nconfig: {node: {a: [${repeat(20_000, () => '*s', ',')}]}}`,
  ),
  'scenario: 100 nodes': scenario('from 1 to 100', () => `${BANK}nodes: {count: 1000000000}`),
  'scenario: 1,000 clients': scenario('from 1 to 1000', () => 'system: bank\nworkload: {clients: 1000000000}'),
  'scenario: 10,000,000 operations': scenario('to 10000000', () => 'system: bank\nworkload: {operations: 1000000000}'),
  'scenario: 100 episodes': scenario(
    'at most 100',
    () => `system: bank\nworkload: {episodes: [${repeat(100_000, (i) => `${i + 1}s`, ',')}]}`,
  ),
  'scenario: accounts of bank': scenario('accounts cannot be', () => `${BANK}config: {accounts: 1000000000}`),
  'scenario: 100,000 items': scenario(
    'to 100000',
    () => 'system: paxos-bank\nworkload: {}\nconfig: {items: 1000000000}',
  ),
  'scenario: 500 accounts in a migration': scenario(
    'at most 500',
    () =>
      `system: paxos-bank\nsteps: [{migrate: {from: g1, to: g2, accounts: [${repeat(100_000, (i) => `${i + 1}`, ',')}]}}]`,
  ),
  'scenario: 1,000 errors, of unknown accounts': scenario(
    'stopped after 1000',
    () =>
      `system: bank\nconfig: {accounts: 10000}\nsteps:\n${repeat(20_000, (i) => `- {transfer: {from: b${i}, to: a2, amount: 1}}\n`)}`,
  ),
  'scenario: 1,000 errors, of unknown keys': scenario(
    'stopped after 1000',
    () => `${BANK}${repeat(20_000, (i) => `key${i}: 1\n`)}`,
  ),
  'scenario: 1,000 errors, of unknown operations': scenario(
    'stopped after 1000',
    () => `system: bank\nsteps:\n${repeat(20_000, (i) => `- {pay${i}: {}}\n`)}`,
  ),
  'scenario: 1,000 errors, of unknown faults': scenario(
    'stopped after 1000',
    () => `${BANK}faults:\n${repeat(20_000, (i) => `- {crush${i}: n1}\n`)}`,
  ),
  'system file: 1 MiB': { ...scenario('larger than 1 MiB', () => 'name: a\n', 2 ** 32), args: ['conform', 'FILE'] },
};

const LONG_LINE = log('history.jsonl.gz', ':2: the line is too long', () =>
  compressHuge(header({ sealed: true }), 'x'),
);

const LOG_LIMITS: Record<string, LimitRow> = {
  'history: 8 MiB in a line': log('history.jsonl', ':2: the line is too long', () => header({ sealed: true }), 2 ** 32),
  'history: the same, gzipped': LONG_LINE,
  'history: the same, on a pipe': { ...LONG_LINE, args: ['check', '-'], pipedFrom: 'cat FILE' },
  'history: the same, for replay': { ...LONG_LINE, args: ['replay', 'FILE'] },
  'history: 64 MiB in the header': log('history.jsonl.gz', 'header line is too long', () =>
    compressHuge('{"touchstone":"history","a":"', 'x'),
  ),
  'history: 128 MiB without a checkpoint': log('history.jsonl.gz', 'no checkpoint in', () =>
    compressHuge(header({ sealed: true }), `${'x'.repeat(99)}\n`),
  ),
  'history: 128 levels': log(
    'history.jsonl',
    'nested too deeply',
    () => `${header()}{"v":"node","k":"a","node":"n1","body":{"a":${'['.repeat(MIB)}\n`,
  ),
  'history: 50,000 kinds of event': log(
    'history.jsonl',
    'too many',
    () => header() + repeat(100_000, (i) => `{"v":"node","k":"a${i}","node":"n1"}\n`),
  ),
  'EDN: 1 GiB': log('history.edn', 'larger than 1 GiB', () => EDN.repeat(1000), 2 ** 32),
  'EDN: the same, gzipped': log('history.edn.gz', 'larger than 1 GiB', () => compressHuge('', EDN)),
  'history.txt: 128 MiB': log('history.txt', 'larger than 128 MiB', () => TEXT.repeat(1000), 2 ** 32),
  'history.txt: the same, gzipped': log('history.txt.gz', 'larger than 128 MiB', () => compressHuge('', TEXT)),
  'history.txt: the same, on a pipe': {
    args: ['check', '-'],
    pipedFrom: `yes '${TEXT.trim()}'`,
    message: 'larger than 128 MiB',
  },
  'Plume: 4 GiB': log('history.txt', 'larger than 4 GiB', () => 'w(1,2,3,4)\n'.repeat(2000), 2 ** 33),
  'pipe: 512 MiB': { args: ['check', '-'], pipedFrom: `yes '${EDN.trim()}'`, message: 'larger than 512 MiB' },
  'assignment input: 64 MiB': {
    args: ['run', '--system', 'mutex-ledger', '--input', '-'],
    pipedFrom: 'yes',
    message: 'limit of 64 MiB',
  },
  'assignment input: 110,000 rows': {
    args: ['run', '--system', 'paxos-bank', '--input', 'FILE', '--sim'],
    file: { name: 'input.csv', content: () => `1,"(1, 2, 4)","[n1, n2, n3]"\n${',"(1, 2, 3)",\n'.repeat(4_000_000)}` },
    message: 'more than 110,000 rows',
  },
};

/** The node's own CPU time does not count. */
function node(message: string, exitCode: number, run: object): LimitRow {
  const steps = [{ client: 'c1', at: 'n2', do: 'balance' }];
  const limits = { quiet: '3s', settle: '1m', timeout: '5s' };
  const content = () => JSON.stringify({ system: 'mutex-ledger', nodes: { count: 2, n2: { run } }, steps, limits });
  return { ...scenario(message, content), args: ['run', 'FILE'], exitCode };
}

const hostile = (behavior: string) => ({
  command: [process.execPath, join(PACKAGE_ROOT, 'scenarios/harness/nodes/hostile.js'), behavior],
});

const NODE_LIMITS: Record<string, LimitRow> = {
  'node: 1 MiB in a message': node('1048576', 4, hostile('large')),
  'node: 64 levels in a message': node('64', 4, hostile('depth')),
  'node: 8 MiB for the broker': node('payload', 4, hostile('enormous')),
  'node: messages to other nodes': node('limits', 4, hostile('flood')),
  'node: local events': node('limits', 4, hostile('batchFlood')),
  'node: 100 forbidden subjects': node('misbehaved', 1, hostile('hammer')),
  'node: 1 MiB in a line': node('1048576', 4, { transport: 'stdio', command: ['cat', '/dev/zero'] }),
  'node: a million blank lines': node('blank', 4, { transport: 'stdio', command: ['yes', ''] }),
};

/** Prints a row for each limit, and returns how many are not refused cheaply. */
export function benchLimits(folder: string): number {
  let marked = 0;
  const out = join(folder, 'runs');
  for (const [name, row] of Object.entries({ ...SCENARIO_LIMITS, ...LOG_LIMITS, ...NODE_LIMITS })) {
    const { file, exitCode = 2 } = row;
    const path = join(folder, file?.name ?? 'none');
    if (file !== undefined) writeFileSync(path, file.content());
    if (file?.size !== undefined) truncateSync(path, file.size);
    const args = [
      ...row.args.map((word) => (word === 'FILE' ? path : word)),
      ...(row.args[0] === 'run' ? ['--out', out] : []),
    ];
    const { status, stdout, stderr, seconds, megabytes } = measureCommand(
      args,
      row.pipedFrom?.replace('FILE', quoteShellWord(path)),
    );
    for (const written of [path, out]) rmSync(written, { recursive: true, force: true });
    const output = `${stderr}${stdout}`.replace(/\s+/g, ' ');
    const isRefused = status === exitCode && output.includes(row.message);
    const isCheap = seconds <= MAX_SECONDS && megabytes <= MAX_MEGABYTES;
    if (!isRefused || !isCheap) marked++;
    const problem = isRefused ? '' : ` ! exit code ${status}: ${output.slice(0, 400)}`;
    console.log(
      `  ${name.padEnd(44)} ${seconds.toFixed(1)} CPU s ${megabytes.toFixed(0).padStart(4)} MB${isCheap ? '' : ' !'}${problem}`,
    );
  }
  return marked;
}
