import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { paxosBank } from '../../../../src/banks/paxos-bank/system.js';
import { courseOf } from '../../../../src/features/courses/banks/courses.js';
import { pipedInput, runCli } from '../../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'assignment-sets-'));
afterAll(() => rmSync(folder, { recursive: true }));

function save(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const live = (count: number) => `"[${Array.from({ length: count }, (_, i) => `n${i + 1}`).join(', ')}]"`;
const SMALL = ['--config', 'items=90'];

function commandsFor(system: string, text: string, common = SMALL) {
  const input = () => ['--system', system, '--input', save('input.csv', text), ...common];
  return {
    run: (...flags: string[]) => runCli(['run', ...input(), '--sim', '--out', folder, ...flags]),
    check: (output: string, ...flags: string[]) =>
      runCli(['check', ...input(), ...flags, '--output', save('output.txt', output)]),
  };
}

/** Returns each run of flags that a message suggests. */
function suggestionsIn(message: string): string[][] {
  const runs = message
    .replace(/^rerun.*/gm, '')
    .replace(/\s+/g, ' ')
    .match(/(?: --(?:sets|config|clusters) [\w=,-]*\w)+/g);
  return [...new Set(runs)].map((flags) => flags.trim().split(' '));
}

const headingsOf = (output: string) => output.match(/^Set \d+/gm);

describe('--sets in paxos-bank', () => {
  const input = [1, 2, 3, 4].map((set) => `${set},"(1, 2, ${set})",${live(9)}\n,PrintBalance(1)`).join('\n');
  const printed = (set: number, balance = 10 - set) =>
    `Set ${set}\n✓ 1→2: ${set}\nPrintBalance(1)\nn1 : ${balance}, n2 : ${balance}, n3 : ${balance}\n`;
  const { run, check } = commandsFor('paxos-bank', input);

  test('runs those sets, and the verdict and the rerun command say so', async () => {
    const { code, out, err } = await run('--sets', '1,3-9');
    expect(headingsOf(out)).toEqual(['Set 1', 'Set 3', 'Set 4']);
    expect(err).toContain('--sets 1,3-9');
    const verdict = join(dirname(/^history +(\S+)/m.exec(err)![1]), 'verdict.json');
    expect(readFileSync(verdict, 'utf8')).toContain('covers only sets 1,3-4');
    expect(code).toBe(0);
  });

  test.each([
    ['every set', printed(1) + printed(2, 77) + printed(3) + printed(4), '1,3-4', 0],
    ['a wrong selected set', printed(1) + printed(2, 77) + printed(3) + printed(4), '2', 1],
    ['only the selected sets', printed(2) + printed(4), '2,4', 0],
    ['only the selected sets, one of them wrong', printed(2) + printed(4, 77), '2,4', 1],
    ['no headings', (printed(2) + printed(4)).replace(/^Set.*\n/gm, ''), '2,4', 0],
    ['only another set', printed(3), '1', 3],
  ])('checks an output with %s', async (_, output, sets, code) => {
    expect(await check(output, '--sets', sets)).toMatchObject({ code });
  });

  test('does not pass an output that lacks a selected set', async () => {
    expect((await check(printed(1), '--sets', '1-2')).code).not.toBe(0);
  });

  test.each(['', 'a', '3-1', '1,,2', '1-'])('rejects "%s"', async (sets) => {
    expect(await run('--sets', sets)).toMatchObject({ code: 2, err: expect.stringContaining('such as 1,3,5-7') });
  });

  test('rejects a set that the input does not have, and suggests those that it has', async () => {
    const { code, err } = await check(printed(1), '--sets', '1,7');
    expect([code, err]).toEqual([2, expect.stringContaining('no set 7')]);
    expect(suggestionsIn(err)).toEqual([['--sets', '1-4']]);
  });

  test('is refused where there are no sets', async () => {
    expect((await commandsFor('mutex-ledger', 'balance 1', []).run('--sets', '1')).err).toContain('have no sets');
    expect((await runCli(['run', 'paxos-bank', '--sets', '1'])).err).toContain('requires --system and --input');
    expect((await runCli(['check', 'history.jsonl', '--sets', '1'])).err).toContain('requires --system and --input');
  });
});

describe('--sets where balances carry over', () => {
  const input = [1, 2, 3]
    .map((set) => `${set},"(1, 2, ${set})",${live(9)},"[S1, S4, S7]"\n,PrintBalance(1)`)
    .join('\n');
  const printed = (set: number, balance: number) =>
    `Set ${set}\n✓ 1→2: ${set}\nPrintBalance(1)\nS1 : ${balance}\nS2 : ${balance}\nS3 : ${balance}\n`;
  const { run, check } = commandsFor('shard-bank', input);

  test('runs without the transfers of the other sets, and the check accepts that', async () => {
    const { code, out, err } = await run('--sets', '1,3');
    expect([code, out]).toEqual([0, expect.stringContaining('S1 : 6')]);
    expect(err.replace(/\s+/g, ' ')).toContain('do not include the transfers of set 2');
    expect(await check(out, '--sets', '1,3')).toMatchObject({ code: 0 });
  });

  test.each([
    ['passes on the balances that the earlier sets left', printed(1, 9) + printed(2, 7) + printed(3, 77), 0],
    ['fails if the earlier sets were forgotten', printed(1, 9) + printed(2, 8), 1],
    ['is unknown if the earlier sets were cut from the output', printed(2, 7), 3],
  ])('%s', async (_, output, code) => {
    expect(await check(output, '--sets', '2')).toMatchObject({ code });
  });
});

describe('a set for a larger bank', () => {
  const MIXED = `Set Number,Transactions,Live Nodes
1,"(11, 3011, 4)",${live(9)}
,PrintBalance(3011),
2,"(1, 7300, 1)","[n1, n2, n3, n6, n7, n8, n11, n12, n13, n16, n17, n18, n21, n22, n23]"`;

  test('is recognized by its number of contact servers', async () => {
    const input = `1,"(1, 90, 4)",${live(9)},"[S1, S4, S7]"\n2,"(1, 2, 1)",${live(12)},"[S1, S4, S7, S10]"`;
    const { out, err } = await commandsFor('shard-bank', input).run();
    expect(out).toContain('✓ 1→90: 4');
    expect(err.replace(/\s+/g, ' ')).toContain('assumed: 4 clusters of 3 nodes');
  });

  test('runs on its own bank, and leaves the other sets on the usual one', async () => {
    const { code, out, err } = await commandsFor('paxos-bank', MIXED, []).run();
    expect(out).toContain('n4 : 14, n5 : 14, n6 : 14');
    expect(out).toContain('Node 21: 7300=11');
    expect(err.replace(/\s+/g, ' ')).toContain('assumed: 5 clusters of 5 nodes');
    expect(code).toBe(0);
  });

  test.each([
    [
      [9, 15, 9],
      [15, 15, 15],
    ],
    [
      [12, 9],
      [12, 12],
    ],
    [
      [8, 7, 25],
      [9, 9, 25],
    ],
    [
      [12, 8],
      [12, 12],
    ],
  ])('sets that list %j nodes get banks of %j', (listed, sizes) => {
    const input = listed.map((count, i) => `${i + 1},"(1, 2, 1)",${live(count)}`).join('\n');
    expect(
      courseOf(paxosBank)!
        .readInput(input, 'input')
        .map(({ nodes }) => nodes.length),
    ).toEqual(sizes);
  });

  test('makes a check unknown, and every suggestion works', async () => {
    const input = `1,"(1, 40, 4)",${live(9)}\n2,"(1, 90, 1)",${live(25)}\n3,"(1, 2, 3)",${live(9)}`;
    const { run, check } = commandsFor('paxos-bank', input);
    const ran = await run();
    const checked = await check(ran.out);
    expect([ran.code, checked.code]).toEqual([0, 3]);
    expect(checked.out.split('\n')[0]).toContain('skipped set 2');
    const suggestions = suggestionsIn(ran.err + checked.err).filter(([flag]) => flag === '--sets');
    expect(suggestions).toHaveLength(2);
    for (const flags of suggestions) {
      expect(await run(...flags)).toMatchObject({ code: 0, err: expect.not.stringContaining('assumed') });
      expect(await check(ran.out, ...flags)).toMatchObject({ code: 0 });
    }
    const wrong = ran.out.replaceAll('40=14', '40=15');
    expect(await check(wrong)).toMatchObject({ code: 3 });
    expect(await check(wrong, '--config', 'clusters=3', '--config', 'clusterSize=3')).toMatchObject({ code: 1 });
    // The program may have divided the nodes in another way.
    expect(await check(ran.out.replaceAll('90=11', '90=12'), '--sets', '2')).toMatchObject({ code: 3 });
  });

  test.each([
    ['12 nodes, of which a set lists 9', [9, 12], 3, 4, 0],
    ['9 nodes, with an extra set for 12', [9, 12], 3, 3, 3],
  ])('a right output for %s does not fail on a guessed bank', async (_, listed, clusters, size, code) => {
    const input = listed.map((count, i) => `${i + 1},"(1, 40, 4)",${live(count)}\n,PrintBalance(40)`).join('\n');
    const { run, check } = commandsFor('paxos-bank', input);
    const { out } = await run('--config', `clusters=${clusters}`, '--config', `clusterSize=${size}`);
    expect(await check(out)).toMatchObject({ code });
    expect(await check(out, '--sets', '1')).toMatchObject({ code });
  });

  test('is not suspected if a set only has nodes down, so a wrong balance fails', async () => {
    const { run, check } = commandsFor('paxos-bank', `1,"(1, 40, 4)",${live(12)}\n,PrintDB\n2,"(1, 2, 1)",${live(8)}`);
    expect(await check((await run()).out.replaceAll('40=14', '40=15'))).toMatchObject({ code: 1 });
  });
});

test.each([
  ['an uneven list', `1,"(1, 2, 1)",${live(23)}`, []],
  ['other contact servers', `1,"(1, 2, 1)",${live(9)},"[S1, S4, S7]"`, ['--config', 'clusters=2']],
  ['a high account', '1,"(1, 100, 1)"\n,"(1, 200, 1)"', []],
])('the flags that are suggested for %s work', async (_, input, given) => {
  const { run } = commandsFor('paxos-bank', input);
  const [suggested] = suggestionsIn((await run(...given)).err);
  const { code, out, err } = await run(...given, ...suggested);
  expect([code, suggestionsIn(err)]).toEqual([0, []]);
  expect(out).toContain('done, 0 failed');
});

test('reshard suggests a flag of its own', async () => {
  const args = ['reshard', save('input.csv', `1,"(1, 8000, 1)",${live(25)}`)];
  const [suggested] = suggestionsIn((await runCli(args)).err);
  expect(await runCli([...args, ...suggested])).toMatchObject({ code: 0 });
});

describe.each(['paxos-bank', 'shard-bank'])('an invalid transfer in %s is refused', (system) => {
  const INVALID = ['5 5 1', '1 2 0', '1 40 -3', '1 91 1', '91 1 1', '0 2 1']
    .map((transfer) => `(${transfer.replaceAll(' ', ', ')})\n`)
    .join('');

  test('in the shell, after a crash', async () => {
    const args = ['shell', system, '--sim', '--out', folder, ...SMALL];
    const { out } = await runCli(args, pipedInput(`send 1 2 1\ncrash n1\n${INVALID}`));
    expect(out).toContain('✗ 5→5: 1 - the sender and the receiver must be different accounts');
    expect(out.match(/^✗/gm)).toHaveLength(6);
  });

  test('in a run without a majority, unlike a valid one', async () => {
    const { out } = await commandsFor(system, `1,F(n1)\n,F(n2)\n${INVALID}send 7 8 1`).run();
    expect(out.match(/^✗ (?!7→8)/gm)).toHaveLength(6);
    expect(out).toMatch(system === 'paxos-bank' ? /^… 7→8/m : /^. 7→8: 1 - .*(majority|quorum|abort)/im);
  });
});
