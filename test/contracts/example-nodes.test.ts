import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from '../support/cli/run-cli.js';
import { buildGoNode, type ExampleLanguage, PYTHON, testWithLanguages } from '../support/examples/languages.js';

/** Each example node keeps its contract, and a copy of it with a bug is found out, for what it does. */

interface Example {
  system: string;
  language: ExampleLanguage;
  /** The node passes so many of the easiest scenarios. Where there is no number, `examples.spec.ts` of its system tries it in more. */
  first?: number;
  /** The scenario of the reference that finds the bug. */
  scenario: string;
  /** What the copy has otherwise. */
  line: string;
  buggyLine: string;
  /** What is told of it. */
  message: RegExp;
}

const EXAMPLES: Example[] = [
  {
    system: 'snapshot-bank',
    language: 'python',
    first: 2,
    scenario: 'original-example',
    line: "snapshot['channels'][src].append(body)",
    buggyLine: 'pass',
    message:
      /snapshot-consistency\/channel: n1 recorded the channel from n2 for snapshot s1 without transfer master-2 /,
  },
  {
    system: 'snapshot-bank',
    language: 'javascript',
    first: 1,
    scenario: 'mistaken-sends',
    line: 'if (balance < transfer.amount)',
    buggyLine: 'if (balance < 0)',
    message:
      /money-conservation\/overdraft: transfer c1-4 \(n1 pays n2 11\) was carried out, although n1 held only 10\b/,
  },
  {
    system: 'branch-bank',
    language: 'python',
    first: 3,
    scenario: 'read-waits',
    line: 'if self.has(**one[1])',
    buggyLine: "if one[1]['type'] == 'query' or self.has(**one[1])",
    message: /read-your-writes\/stale-read: c1 read 100 at n2 without its own deposit c1-1 of 40, made at n1\b/,
  },
  {
    system: 'branch-bank',
    language: 'javascript',
    first: 1,
    scenario: 'two-withdraw',
    line: 'balance += change;',
    buggyLine: 'balance = Math.max(balance + change, 0);',
    message:
      /money-conservation\/balance: n\d says that account \w+ holds 0 after c\d's withdraw c\d-1 of \d+; its writes make that -80\b/,
  },
  {
    system: 'paxos-bank',
    language: 'python',
    first: 2,
    scenario: 'opposite-payments',
    line: 'decision=type[4:].lower()',
    buggyLine: "decision='abort'",
    message: /atomic-commit\/split: n\d carried out c\d-\d, and n\d gave it up: half of it is done/,
  },
  {
    system: 'paxos-bank',
    language: 'javascript',
    first: 1,
    scenario: 'one-node',
    line: 'lacksMoney(payment) ?',
    buggyLine: 'lacksMoney(payment) && payment.clusters ?',
    message: /money-conservation\/overdraft: transfer c1-4 \(1 pays 5 3\) was carried out, although 1 held only 1\b/,
  },
  {
    system: 'shard-bank',
    language: 'javascript',
    first: 2,
    scenario: 'two-nodes',
    line: 'if (lacksMoney(payment))',
    buggyLine: 'if (lacksMoney(payment) && changed.length === 2)',
    message: /money-conservation\/overdraft: transfer c1-3 \(1 pays 11 5\) was carried out, although 1 held only 4\b/,
  },
  {
    system: 'shard-bank',
    language: 'python',
    scenario: 'one-node',
    line: 'elif self.lacks_money(payment):',
    buggyLine: 'elif False:',
    message: /money-conservation\/overdraft: transfer c1-4 \(1 pays 5 3\) was carried out, although 1 held only 1\b/,
  },
  {
    system: 'mutex-ledger',
    language: 'python',
    scenario: 'who-comes-first',
    line: ':{block[field]},',
    buggyLine: ':{block[field]}',
    message: /hash-chain\/hash: block 1 of n1 \(c1-1\) is not what its hash was made of/,
  },
  {
    system: 'mutex-ledger',
    language: 'javascript',
    first: 2,
    scenario: 'original-example',
    line: '[block.to, block.amount],',
    buggyLine: '[block.to, block.amount - 1],',
    message:
      /money-conservation\/balance: n\d says that account n\d holds \d+ at version \d+.*; its transfers make that \d+/,
  },
  {
    system: 'mutex-ledger',
    language: 'go',
    scenario: 'who-comes-first',
    line: 'max(n.clock, heard) + 1',
    buggyLine: 'n.clock + 1',
    message: /lamport-clock\/receive: n\d took in a message of clock \d+ and then claimed clock \d+/,
  },
];

/** What a handler or a timer throws must not be swallowed by NATS or an event loop: who copies the link relies on that. */
const THROWING: [string, Pick<Example, 'system' | 'language' | 'line' | 'buggyLine'>][] = [
  [
    'a handler',
    { system: 'branch-bank', language: 'python', line: "case 'init':", buggyLine: "case 'init' if 1 // 0:" },
  ],
  [
    'a timer',
    {
      system: 'branch-bank',
      language: 'python',
      line: 'call_later(self.patience, self.send_again)',
      buggyLine: 'call_later(self.patience, divmod, 1, 0)',
    },
  ],
  [
    'a handler',
    { system: 'branch-bank', language: 'javascript', line: 'init(src, body) {', buggyLine: 'init() { return 1n / 0n;' },
  ],
];

/** The file that a node's protocol stands in, and how the node is called, from its folder. */
const PROGRAMS: Record<ExampleLanguage, { file: string; command: (folder: string) => string }> = {
  javascript: { file: 'node.mjs', command: (folder) => `node ${folder}/node.mjs` },
  python: { file: 'node.py', command: (folder) => `${PYTHON} ${folder}/node.py` },
  go: { file: 'node.go', command: (folder) => `${folder}/mutex-ledger` },
};

const folder = mkdtempSync(join(tmpdir(), 'touchstone-examples-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The command of a copy of a node, in which one line stands otherwise. */
function createBuggyCopy({
  system,
  language,
  line,
  buggyLine,
}: Pick<Example, 'system' | 'language' | 'line' | 'buggyLine'>): string {
  const { file, command } = PROGRAMS[language];
  const examples = mkdtempSync(join(folder, language));
  cpSync(join(PACKAGE_ROOT, 'examples'), examples, { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(examples, 'node_modules'));
  const node = join(examples, system, language);
  const text = readFileSync(join(node, file), 'utf8');
  expect(text.split(line)).toHaveLength(2);
  writeFileSync(join(node, file), text.replace(line, buggyLine));
  if (language === 'go') buildGoNode(node);
  return command(node);
}

/** What `conform` says last, after the easiest scenarios. */
async function runConform(system: string, node: string, first: number): Promise<{ code: number; message: string }> {
  const args = ['conform', system, '--node', node, '--first', String(first), '--out', join(folder, 'runs')];
  const { code, out } = await runCli(args);
  return { code, message: out.slice(out.lastIndexOf('\n\n')) };
}

describe.each(EXAMPLES)('$system in $language', (example) => {
  const { system, language, first, scenario, message } = example;

  if (first !== undefined)
    testWithLanguages(language)('keeps its contract', async () => {
      const node = PROGRAMS[language].command(join(PACKAGE_ROOT, 'examples', system, language));
      expect(await runConform(system, node, first)).toEqual({
        code: 0,
        message: expect.stringContaining('All holds.'),
      });
    });

  testWithLanguages(language)('is found out with a bug', async () => {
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

describe.each(THROWING)('%s that throws', (_what, example) => {
  testWithLanguages(example.language)(`ends a node in ${example.language}, and is told`, async () => {
    const expected = {
      code: 1,
      message: expect.stringMatching(/n\d (ended|exited) .*code 1: .*(ZeroDivision|Range)Error/),
    };
    expect(await runConform(example.system, createBuggyCopy(example), 1)).toEqual(expected);
  });
});
