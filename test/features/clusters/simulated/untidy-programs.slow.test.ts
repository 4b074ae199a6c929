import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { MISSING_NATS_SERVER } from '../../../support/nats/jetstream.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

/** A program is not accused for how it prints or waits, and its bug still fails. */

const testNatively = testUnlessMissing(probeNativeLink());
const parent = mkdtempSync(join(tmpdir(), 'untidy-programs-'));
symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(parent, 'node_modules'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

type Edit = [file: string, from: string, to: string];
type Case = [name: string, command: string, expected: RegExp, ...edits: Edit[]];

/** In the command, `@` stands for a copy of the programs' folder, and `~` for a space within an argument. */
async function expectReport([, command, expected, ...edits]: Case): Promise<void> {
  const folder = mkdtempSync(join(parent, 'copy-'));
  cpSync(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/programs'), folder, { recursive: true });
  for (const [file, from, to] of edits) {
    const text = readFileSync(join(folder, file), 'utf8');
    expect(text).toContain(from);
    writeFileSync(join(folder, file), text.replace(from, to));
  }
  const words = `${command}${command.startsWith('check') ? '' : ' --out @runs'}`.split(' ');
  const { out, err } = await runCli(words.map((word) => word.replace('~', ' ').replace('@', `${folder}/`)));
  expect((out + err).replace(/\s+/g, ' ')).toMatch(expected);
}

const ONE_SEED = '--sim --first-seed 1 --seeds 1 --jobs 1 --no-shrink';
const MARKER = 'check --system snapshot-bank --input @marker-word/script.txt --output @marker-word/output.txt';
const DEPOSITS = 'check --system branch-bank --input @equal-deposits/input.json --output @equal-deposits/output.json';
const OWN_FORMAT =
  'shard-bank --input @own-format/input.csv --program cat~@own-format/output.txt --patterns @own-format/patterns.txt';
const LOSES_MONEY = 'run @global-snapshot/loses-money.yaml --sim';
const WRONG_TOTAL = /^FAIL snapshot-consistency\/total: .* add up to 193\. Expected the initial total, 200/;
const RETURN_SNAPSHOT = `if (type === 'snapshot') {
  const next = async () => (await member.console.waitFor(/has (\\d+)/))[1];
  return { balances: [await next(), await next()] };
}
const [`;

const OUTPUTS: Case[] = [
  ['another word for a marker', MARKER, /^PASS/],
  ['an unknown word for a marker', MARKER, /^PASS .*"1 Flag -1"/, ['marker-word/output.txt', 'Marker', 'Flag']],
  ['equal deposits', DEPOSITS, /^PASS .* pass read-your-writes/],
  [
    'a stale read among equal deposits',
    DEPOSITS,
    /^FAIL .*read-your-writes/,
    ['equal-deposits/output.json', '"balance": 20', '"balance": 10'],
  ],
  ['a whole program with patterns', `run --system ${OWN_FORMAT}`, /^FAIL .*--patterns/],
];

const PRINT_FROM_THREADS = `def chatter():
    for _ in range(40):
        print("sum", "of", "parts")
for _ in sys.stdin:
    threads = [threading.Thread(target=chatter) for _ in range(3)]
    [one.start() for one in threads], [one.join() for one in threads]`;

const SIMULATIONS: Case[] = [
  [
    'a member that only reads, without the lock',
    'run @ledger/deadlock.yaml --sim',
    /^PASS .* not exercised: mutual-exclusion \(no two nodes wanted the lock/,
    ['ledger/deadlock.yaml', 'limit: 1', 'limit: 9'],
    ['ledger/deadlock.yaml', 'steps:', 'steps:\n  - {client: c2, at: n2, do: balance}'],
    ['ledger/peer.py', 'acks.get()', 'acks.get(), print("done")'],
    ['ledger/system.yaml', 'prints:', 'prints:\n    enter: sent PAY\n    leave: done'],
  ],
  [
    'lines that threads print in several writes',
    'run @lock-lines/run-per-peer.yaml --sim',
    /^PASS .*no printed line matched members.prints.torn/,
    ['lock-lines/peer.py', 'for _ in sys.stdin:', PRINT_FROM_THREADS],
    ['lock-lines/per-peer.yaml', 'python3', 'python3 -u'],
    ['lock-lines/per-peer.yaml', 'prints: {', "prints: {torn: 'sum(?! of parts$)', "],
  ],
  ['a snapshot that nothing shows', LOSES_MONEY, /^UNKNOWN no check read the snapshots/],
  [
    'a wrong snapshot that one member prints',
    LOSES_MONEY,
    WRONG_TOTAL,
    ['global-snapshot/loses-money.yaml', 'plain', 'printed'],
  ],
  [
    'a wrong snapshot that the adapter returns',
    LOSES_MONEY,
    WRONG_TOTAL,
    ['global-snapshot/adapter.mjs', 'const [', RETURN_SNAPSHOT],
  ],
  ['a right snapshot that one member prints', 'run @global-snapshot/right.yaml --sim', /^PASS/],
  ['a release for each peer', 'run @lock-lines/run-per-peer.yaml --sim', /^PASS .*"leave" matches several lines/],
  ['an early line for entering', 'run @lock-lines/run-early.yaml --sim', /^UNKNOWN .*"enter" may be too early/],
  ['a delayed send with the current clock', 'run @ledger/current-clock.yaml --sim', /^PASS .*shows the current clock/],
  [
    'the same without max',
    'run @ledger/current-clock.yaml --sim',
    /^FAIL lamport-clock\/receive/,
    ['ledger/peer.py', 'max(clock, stamp)', 'clock'],
    ['ledger/peer.py', 'clock += 1', 'clock += 5 if me == 1 else 1'],
  ],
  [
    'a deadlock',
    'run @ledger/deadlock.yaml --sim',
    /^UNKNOWN n1 stopped answering without any fault: .{0,100}printed nothing that matches/,
  ],
  [
    'a search measures the timeout, and shows what the patterns match',
    `explore @slow-operation/system.yaml ${ONE_SEED}`,
    /^AS EXPECTED pass .*"work" alone at n1 took 40.* n1 - request acknowledged n1 enter working n1 leave release for \d \(2 such lines\).* matched enter, leave, leave\./,
    ['slow-operation/system.yaml', 'leave: finished', 'leave: release for'],
  ],
];

const BRANCHES = 'explore @branches/system.yaml --sim --first-seed 5 --seeds 2 --jobs 1 --no-shrink';

const VARIATIONS: Case[] = [
  ...Object.entries({
    shared: /^UNKNOWN .*event file/,
    restamp: /^UNKNOWN .*event file/,
    own: /^PASS/,
    message: /^PASS/,
  }).map(
    ([mode, expected]): Case => [
      `right clocks in the mode ${mode}`,
      'run @clock-lines/own.yaml --sim',
      expected,
      ['clock-lines/own.yaml', 'mode: own', `mode: ${mode}`],
    ],
  ),
  [
    'branches that reply before they propagate',
    BRANCHES,
    /^FAIL read-your-writes/,
    ['branches/branch.py', 'sender.join()', 'pass'],
  ],
];

for (const one of OUTPUTS) test(one[0], () => expectReport(one));
for (const one of [...SIMULATIONS, ...VARIATIONS]) testNatively(one[0], () => expectReport(one));

const BUSY_HOLDER: Case = [
  'a holder that keeps sending requests',
  'run @printed-lock/printed-lock.yaml --sim',
  /^UNKNOWN .*TOUCHSTONE_EVENTS/,
];
testUnlessMissing(probeNativeLink(), MISSING_NATS_SERVER)(BUSY_HOLDER[0], () => expectReport(BUSY_HOLDER));
