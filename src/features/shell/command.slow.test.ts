import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipedInput, runCli } from '../../../test/support/cli/run-cli.js';
import { EXIT } from '../../app/exit-code.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';

const folder = mkdtempSync(join(tmpdir(), 'shell-'));
afterAll(() => rmSync(folder, { recursive: true }));

const LEDGER = ['mutex-ledger'];
const ONE_CLUSTER = ['paxos-bank', '--nodes', '3', '--config', 'clusters=1', '--config', 'items=10'];

function pipe(args: readonly string[], ...lines: string[]) {
  return runCli(['shell', ...args, '--sim', '--out', folder], pipedInput(lines.join('\n')));
}

test('piped lines are all answered, in order, without a prompt or escape sequences', async () => {
  const lines = [...Array(1200).fill('# more lines than the queue holds'), 'transfer 1 2 4', 'balance 2'];
  const { code, out, err } = await pipe(LEDGER, ...lines);
  expect(out).toMatch(/^Balance before: \$10.0\nTransaction SUCCESS!\nBalance after: \$6.0\nBalance: \$14.0\n\nPASS/);
  expect(out).not.toContain('\x1b');
  expect({ code, err }).toEqual({ code: EXIT.asExpected, err: '' });
});

test('each bad line costs one line of output, and the session continues', async () => {
  const bad = {
    'crsh n1': 'did you mean "crash"?',
    crash: 'expected "crash NODE...", as in: crash n2',
    'crash n9': 'unknown node "n9"',
    'crash holder': 'no node is the holder now',
    'restart n1': 'n1 was not crashed',
    resume: 'no node is paused',
    'partition n1 n2 n3': 'no node is left for the other side',
    'partition n1 | n1': 'listed twice',
    'fault dellay: 5ms': 'delay',
    'wait soon': 'must be a duration',
    'trace maybe': 'unknown trace level',
    'status now': 'takes no argument',
    next: 'no input is loaded',
    repeat: 'no set has run yet',
    'load missing.txt': "open 'missing.txt'. Expected a file.",
    'load -': 'expected the name of a file',
    'save early.yaml': 'nothing to save',
    'help \x1b[2J': 'unknown command "\\x1b[2J"',
  };
  const { code, out, err } = await pipe(LEDGER, ...Object.keys(bad), 'transfer 1 2 4', 'quit', 'never read');
  expect(err.trimEnd().split('\n')).toEqual([
    ...Object.values(bad).map((message) => expect.stringContaining(message)),
    '18 lines failed. The verdict covers only what ran.',
  ]);
  expect(err).toMatch(/^line 1: /);
  expect(out).toMatch(/^Balance before/);
  expect(code).toBe(EXIT.badInput);
});

test('an overlong line is rejected before it ends, and its remainder is discarded', async () => {
  const stream = new PassThrough();
  stream.write('x'.repeat(200_000));
  let err = '';
  const { code } = await runCli(['shell', ...LEDGER, '--sim', '--out', folder], {
    openInput: () => ({ stream }),
    err(text) {
      if (err === '') stream.end('xxx\r\ntransfer 1 2 4\r\nresume');
      err += text;
    },
  });
  expect(err).toMatch(/^line 1: the line is longer than 10000 characters.\nline 3: no node is paused.\n2 lines failed/);
  expect(code).toBe(EXIT.badInput);
});

test('faults start and end, and status shows them', async () => {
  const { code, out, err } = await pipe(
    ONE_CLUSTER,
    ...['crash leader', 'send 1 2 4', 'pause 2', 'partition n3', 'status', 'restart', 'heal', 'wait', 'balance 2'],
  );
  expect(out).toMatch(/^n1 crashed.\n✓ 1→2: 4\nn2 paused.\nStarted: partition n3 \| n1 n2\n/);
  expect(out).toMatch(/g1 +n1 crashed, n2 paused.*\n +fault +crash n1\n +fault +pause n2\n +fault +partition n3 /);
  expect(out).toContain('n1 restarted.\nn2 resumed.\nEnded: partition n3 | n1 n2\nBalance(2) = 14\n');
  expect(out).toContain('3 faults, 1 crash');
  expect({ code, err }).toEqual({ code: EXIT.asExpected, err: '' });
});

test('status shows a failed node as disconnected', async () => {
  const { out } = await pipe(ONE_CLUSTER, 'fail n2', 'status');
  expect(out).toMatch(/n2 disconnected, n3 up\n +fault +disconnect n2\n/);
});

test('a crashed node takes no part in the next command', async () => {
  const { out } = await pipe(LEDGER, 'crash n2', 'transfer 1 3 1');
  expect(out).toMatch(/^n2 crashed.\nNote: mutex-ledger does not tolerate crashes.*\noutcome unknown/);
});

test('the headline names an untolerated crash as the cause, but not of an earlier violation', async () => {
  const after = await pipe(LEDGER, 'transfer 1 2 4', 'crash n2', 'restart');
  expect(after.out).toMatch(/^FAIL .* Likely cause: n2 crashed and restarted .* does not tolerate crashes/m);
  expect(after.out).not.toContain('debited');
  const before = await pipe([...LEDGER, '--mutant', 'funds-unchecked'], 'transfer 1 2 40', 'wait', 'crash n3');
  expect(before.out.match(/^FAIL .*/m)![0]).not.toContain('tolerate');
});

test('the trace has clocks, and has heartbeats only if they are asked for', async () => {
  const ledger = await pipe(LEDGER, 'trace on', 'transfer 1 2 4', 'trace off', 'transfer 2 3 1');
  expect(ledger.out).toMatch(/ms {2}n1 {2}→ n2 {2}REQUEST clock=2\b/);
  expect(ledger.out).toMatch(/ms {2}n2 {2}← n1 {2}REQUEST\n/);
  expect(ledger.out).not.toMatch(/n2 {2}→ n1 {2}REQUEST/);
  const { out } = await pipe(ONE_CLUSTER, 'trace on', 'wait 1', 'leader', 'trace all', 'wait 1');
  const [on, all] = out.split('leader of g1: n1');
  expect(on).toContain('PREPARE');
  expect(on).not.toContain('HEARTBEAT');
  expect(all).toContain('HEARTBEAT');
});

test('next, skip and repeat choose the sets of an input', async () => {
  const file = join(PACKAGE_ROOT, 'specs/shard-bank/golden/contact-servers.csv');
  const { out, err } = await pipe(['shard-bank'], `load "${file}"`, 'next', 'repeat', 'skip', 'skip', 'next');
  expect(out.match(/^(Set|Skipped set|. 100→501:) \d/gm)).toEqual([
    ...['Set 1', '✓ 100→501: 8', 'Set 1', '✗ 100→501: 8'],
    ...['Skipped set 2', 'Skipped set 3'],
  ]);
  expect(err).toContain('has no more sets');
});

test('a violation counts in the exit code even if a flush follows it', async () => {
  const mutant = [...LEDGER, '--mutant', 'funds-unchecked', '--json'];
  const { code, out, err } = await pipe(mutant, 'transfer 1 2 40', 'flush', 'transfer 1 2 4', 'flush', 'wait 1');
  expect(err).toMatch(/FAIL[\s\S]*initial balances.\nBalance before: \$10.0/);
  expect(JSON.parse(out).runs.map(({ verdict }: { verdict: string }) => verdict)).toEqual(['fail', 'pass']);
  expect(code).toBe(EXIT.notAsExpected);
});

test('check and report show a violation before the end, and never a pass', async () => {
  const html = join(folder, 'so-far.html');
  const lines = ['transfer 1 2 4', 'check', 'transfer 1 2 40', 'check', `report ${html}`];
  const { out } = await pipe([...LEDGER, '--mutant', 'funds-unchecked'], ...lines);
  expect(out.match(/^(PASS|FAIL|UNKNOWN|Wrote)/gm)).toEqual(['UNKNOWN', 'FAIL', 'Wrote', 'FAIL']);
  expect(out).not.toContain('run again');
  expect(readFileSync(html, 'utf8')).toContain('overdraft');
});

test('a saved scenario expects the results of the session', async () => {
  const file = join(folder, 'saved.yaml');
  await pipe(LEDGER, 'transfer 1 2 4', 'transfer 1 9 1', 'balance 1', `save ${file}`);
  const rerun = () => runCli(['run', file, '--sim', '--out', folder]);
  expect((await rerun()).code).toBe(EXIT.asExpected);
  writeFileSync(file, readFileSync(file, 'utf8').replace('amount: 400', 'amount: 300'));
  expect(await rerun()).toMatchObject({
    code: EXIT.notAsExpected,
    out: expect.stringMatching(/^NOT AS EXPECTED .*expected .*balance: 600/),
  });
});

test('a saved scenario does not pass where the session was undecided', async () => {
  const file = join(folder, 'undecided.yaml');
  const session = await pipe(['branch-bank'], 'deposit 5', 'partition n1', 'deposit 5', 'query at 2', `save ${file}`);
  const rerun = await runCli(['run', file, '--sim', '--out', folder]);
  expect([session.code, rerun.code]).toEqual([EXIT.undecided, EXIT.undecided]);
  expect(rerun.out.match(/^UNKNOWN.*/m)![0]).toBe(session.out.match(/^UNKNOWN.*/m)![0]);
});

test.each(['save', 'report'])('%s replaces its own file, but no other', async (command) => {
  const own = join(folder, `own-${command}`);
  const other = join(folder, `other-${command}`);
  writeFileSync(other, '<!doctype html>\n');
  const { out, err } = await pipe(LEDGER, 'transfer 1 2 4', ...[own, own, other].map((file) => `${command} ${file}`));
  expect(out.match(/^(Saved|Wrote)/gm)).toHaveLength(2);
  expect(err).toMatch(/^line 4: \w+ would overwrite /);
  expect(readFileSync(other, 'utf8')).toBe('<!doctype html>\n');
});

test('a session without operations is undecided', async () => {
  expect((await pipe(LEDGER, 'help', 'help crash')).code).toBe(EXIT.undecided);
});

test('a signal at the prompt ends the session with a full verdict', async () => {
  const controller = new AbortController();
  const stream = new PassThrough();
  stream.write('transfer 1 2 4\nstatus\n');
  let out = '';
  const { code } = await runCli(['shell', ...LEDGER, '--sim', '--out', folder], {
    openInput: () => ({ stream }),
    interruptible: (work) => work(controller.signal),
    out(text) {
      out += text;
      if (text.includes('operation completed')) setImmediate(() => controller.abort());
    },
  });
  expect(out).toContain('\nPASS');
  expect(code).toBe(EXIT.interrupted);
});

test.each([
  [['paxos-bnk'], 'Did you mean paxos-bank?'],
  [['paxos-bank', '--nodes', '0'], '--nodes must be an integer'],
  [['paxos-bank', '--config', 'itms=5'], 'Did you mean items?'],
  [['mutex-ledger', '--mutant', 'none'], 'none'],
  [['mutex-ledger', '--node', 'no-such-program'], '--node: "no-such-program"'],
])('shell %j is rejected before anything starts', async (args, message) => {
  expect(await pipe(args)).toEqual({ code: EXIT.badInput, out: '', err: expect.stringContaining(message) });
});
