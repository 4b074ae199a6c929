import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from '../support/cli/run-cli.js';
import { buildGoNode, type ExampleLanguage, PYTHON, testWithLanguages } from '../support/examples/languages.js';

/** Each example node conforms to its contract, and in each language a copy with a planted bug fails with the expected violation. */

/** The other example nodes have more thorough tests among those of their systems. */
const CONFORMING: [system: string, language: ExampleLanguage][] = [
  ['snapshot-bank', 'python'],
  ['snapshot-bank', 'javascript'],
  ['branch-bank', 'python'],
  ['branch-bank', 'javascript'],
];

interface Example {
  system: string;
  language: ExampleLanguage;
  /** The reference scenario that exposes the bug. */
  scenario: string;
  /** The source text to replace with `buggyLine`. It must occur exactly once. */
  line: string;
  buggyLine: string;
  /** The expected violation. */
  message: RegExp;
}

const EXAMPLES: Example[] = [
  {
    system: 'mutex-ledger',
    language: 'python',
    scenario: 'who-comes-first',
    line: ':{text},',
    buggyLine: ':{text}',
    message: /hash-chain\/hash: the hash of n1's block 1 \(c1-1\) does not match its contents/,
  },
  {
    system: 'mutex-ledger',
    language: 'go',
    scenario: 'who-comes-first',
    line: 'max(n.clock, received) + 1',
    buggyLine: 'n.clock + 1',
    message: /lamport-clock\/receive: n\d consumed a message with clock \d+ and then reported clock \d+/,
  },
];

/**
 * NATS and the event loop must not swallow an exception from a handler or a timer. Users who copy the link rely on
 * that.
 */
const THROWING: [string, Pick<Example, 'system' | 'language' | 'line' | 'buggyLine'>][] = [
  [
    'a handler',
    { system: 'branch-bank', language: 'python', line: "kind == 'init':", buggyLine: "kind == 'init' and 1 // 0:" },
  ],
  [
    'a timer',
    {
      system: 'branch-bank',
      language: 'python',
      line: 'call_later(self.retransmit_interval, self.retransmit)',
      buggyLine: 'call_later(self.retransmit_interval, divmod, 1, 0)',
    },
  ],
  [
    'a handler',
    { system: 'branch-bank', language: 'javascript', line: 'init(src, body) {', buggyLine: 'init() { return 1n / 0n;' },
  ],
];

/** For each language, the file in which to plant bugs and the command that starts the node in a given folder. */
const PROGRAMS: Record<ExampleLanguage, { file: string; command: (folder: string) => string }> = {
  javascript: { file: 'node.mjs', command: (folder) => `node ${folder}/node.mjs` },
  python: { file: 'node.py', command: (folder) => `${PYTHON} ${folder}/node.py` },
  go: { file: 'node.go', command: (folder) => `${folder}/mutex-ledger` },
};

const folder = mkdtempSync(join(tmpdir(), 'touchstone-examples-'));
afterEach(discardPooledProcesses);
afterAll(() => rmSync(folder, { recursive: true }));

/** Copies an example node, plants a bug in the copy, and returns the command that starts it. */
function createBuggyCopy({
  system,
  language,
  line,
  buggyLine,
}: Pick<Example, 'system' | 'language' | 'line' | 'buggyLine'>): string {
  const { file, command } = PROGRAMS[language];
  const root = mkdtempSync(join(folder, language));
  const examples = join(root, 'examples');
  cpSync(join(PACKAGE_ROOT, 'examples'), examples, { recursive: true });
  for (const name of ['node_modules', 'links']) symlinkSync(join(PACKAGE_ROOT, name), join(root, name));
  const node = join(examples, system, language);
  const text = readFileSync(join(node, file), 'utf8');
  expect(text.split(line)).toHaveLength(2);
  writeFileSync(join(node, file), text.replace(line, buggyLine));
  if (language === 'go') buildGoNode(node);
  return command(node);
}

/** Runs `conform` on the easiest scenario and returns its exit code and report. */
async function runConform(system: string, node: string, ...flags: string[]) {
  const scope = ['--first', '1', '--seeds', '1', '--jobs', '1'];
  const args = ['conform', system, '--node', node, ...scope, ...flags, '--verbose', '--out', join(folder, 'runs')];
  const { code, out } = await runCli(args);
  return { code, message: out };
}

for (const [system, language] of CONFORMING)
  testWithLanguages(language)(`${system} in ${language} conforms to its contract in the simulator`, async () => {
    const node = PROGRAMS[language].command(join(PACKAGE_ROOT, 'examples', system, language));
    expect(await runConform(system, node, '--sim')).toEqual({
      code: 0,
      message: expect.stringContaining('All scenarios that ran passed'),
    });
  });

describe.each(EXAMPLES)('$system in $language', (example) => {
  const { system, language, scenario, message } = example;

  testWithLanguages(language)('fails on a broker with the expected violation when a bug is planted', async () => {
    const args = [
      'run',
      `${system}/reference-${scenario}`,
      '--node',
      createBuggyCopy(example),
      '--out',
      join(folder, 'runs'),
    ];
    expect(await runCli(args)).toMatchObject({ code: 1, out: expect.stringMatching(message) });
  });
});

for (const language of ['javascript', 'python'] as const)
  testWithLanguages(language)(`paxos-bank in ${language} ignores a late copy of a rejected FORWARD`, async () => {
    const node = PROGRAMS[language].command(join(PACKAGE_ROOT, 'examples/paxos-bank', language));
    const flags = ['--node', node, '--sim', '--out', join(folder, 'runs')];
    expect(await runCli(['run', 'paxos-bank/reference-forward-after-restart', ...flags])).toMatchObject({ code: 0 });
  });

describe.each(THROWING)('%s that throws', (_what, example) => {
  testWithLanguages(example.language)(`terminates a ${example.language} node, and the error is reported`, async () => {
    const expected = {
      code: 1,
      message: expect.stringMatching(/n\d (ended|exited) .*code 1: .*(ZeroDivision|Range)Error/),
    };
    expect(await runConform(example.system, createBuggyCopy(example))).toEqual(expected);
  });
});
