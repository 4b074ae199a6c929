import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { toSatisfy } from '../../../src/api/jest.js';
import { run } from '../../../src/api/run.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { addSecrets, resetSecrets } from '../../../src/support/secrets/redact.js';
import { runCli } from '../../support/cli/run-cli.js';
import { useSharedWorkers } from '../../support/shared-workers.js';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'many-runs-')));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(resetSecrets);

/** Copies a project, with its node at a stage of development. In a command, `./` stands for the copy. */
function openProject(name: string, stage?: string) {
  const folder = mkdtempSync(join(root, 'project-'));
  cpSync(join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata', name), folder, { recursive: true });
  const find = (pattern: string) => globSync(pattern, { cwd: folder });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const edit = (file: string, from: string | RegExp, to: string) =>
    writeFileSync(join(folder, file), read(file).replace(from, to));
  if (stage !== undefined) for (const file of find('*.mjs')) edit(file, 'process.env.STAGE', `'${stage}'`);
  for (const file of find('*/failure.yaml')) edit(file, 'nearby: 60', 'nearby: 12');
  function touchstone(command: string) {
    const words = (command.startsWith('check') ? command : `${command} --out ./runs`).split(' ');
    return runCli(words.map((word) => (word.startsWith('./') ? join(folder, word) : word)));
  }
  const runJson = async (command: string) => {
    const { code, out } = await touchstone(`${command} --json`);
    return { code, ...JSON.parse(out).runs[0] };
  };
  return { folder, find, read, edit, touchstone, runJson };
}

describe('a suite', () => {
  useSharedWorkers();

  test('passes like a search if a rule is idle on a few seeds', async () => {
    const { touchstone } = openProject('many-runs/rare');
    const search = await touchstone('explore ./scenarios/rare-reset.yaml --seeds 10 --first-seed 1 --jobs 1');
    const suite = await touchstone('conform ./system.yaml --sim --seeds 10 --first 1 --jobs 1');
    expect([search.code, suite.code]).toEqual([0, 0]);
  });

  test('shows an undecided search in every report', async () => {
    const { touchstone, read } = openProject('many-runs/steps');
    const files = '--junit ./j.xml --badge ./b.svg --markdown ./m.md --csv ./c.csv --json';
    const { code, out } = await touchstone(`conform ./system.yaml --sim --seeds 1 --jobs 1 ${files}`);
    expect({ code, ...JSON.parse(out) }).toMatchObject({ code: 3, outcome: 'undecided', asExpected: false });
    expect(read('j.xml')).toMatch(/<testsuites .* failures="1"/);
    expect(read('b.svg')).toMatch(/\b([1-9]\d*) of \1, undecided/);
    for (const file of ['m.md', 'c.csv']) expect(read(file)).toMatch(/unknown.*the generated search is undecided/);
  });
});

describe('a kept failure', () => {
  useSharedWorkers();

  test.each([
    ['kept-failures', 'buggy', 'shrunk', 'rules/no-seat-is-booked-twice'],
    ['kept-failures', 'buggy', 'whole', 'rules/no-seat-is-booked-twice'],
    ['kept-failures', 'buggy', 'lost', 'rules/no-seat-is-booked-twice'],
    ['kept-failures', 'buggy', 'lost-nearby-0', 'rules/no-seat-is-booked-twice'],
    ['crash-names', 'one-bug', 'failures', 'protocol/died'],
    ['crash-names', 'one-bug', 'failures-from-ci', 'protocol/died'],
  ])('of revision 5 still shows its bug: %s, %s, %s', async (project, stage, file, rule) => {
    const { touchstone } = openProject(project, stage);
    expect(await touchstone(`run ./${file} --jobs 1`)).toMatchObject({ code: 1, out: expect.stringContaining(rule) });
  });

  test.each([
    ['renamed', 'lost', 3, 'fault 1 (loss) hit nothing'],
    ['renamed', 'lost-nearby-0', 3, 'fault 1 (loss) hit nothing'],
    ['fixed', 'lost-nearby-0', 0, 'passed'],
    ['buggy', 'edited-shrunk.yaml', 3, 'never fired'],
  ])('with a %s node, %s gives %i, and so does its history', async (stage, file, expected, reason) => {
    const { runJson } = openProject('kept-failures', stage);
    const { code, history, obligations, because } = await runJson(`run ./${file} --jobs 1`);
    const checked = await runJson(`check ${history} --system ./system.yaml`);
    expect([code, checked.code]).toEqual([expected, expected]);
    expect(JSON.stringify([because, obligations])).toContain(reason);
  });

  test('is undecided if only its nearby schedules show a frozen node', async () => {
    const { folder, edit } = openProject('kept-failures', 'frozen');
    edit('shrunk/failure.yaml', '500ms', '250ms');
    const result = await run(join(folder, 'shrunk/failure.yaml'), { out: join(folder, 'runs') });
    expect([result.verdict, toSatisfy(result).pass]).toEqual(['unknown', false]);
    expect(result.explain()).not.toContain('failure.yaml:1)');
  });

  test('passes if a few nearby pauses outlast the timeout of a step that expects success', async () => {
    const { runJson, edit } = openProject('kept-failures', 'fixed');
    edit('whole/failure.yaml', '400ms', '900ms');
    const { code, remarks } = await runJson('run ./whole --jobs 1');
    expect([code, remarks[0]]).toEqual([0, expect.stringContaining('missed an expectation')]);
  });

  test('is undecided if a few nearby schedules return another result than a step expects', async () => {
    const { runJson, edit } = openProject('kept-failures', 'fixed');
    edit('seats.mjs', "{ type: 'book_ok' }", "{ type: 'book_ok', isLate: Date.now() - start > 800 }");
    edit('seats.mjs', 'let self;', 'let self; const start = Date.now();');
    edit('whole/failure.yaml', 'expect: ok', 'expect: {isLate: false}');
    expect(await runJson('run ./whole --jobs 1')).toMatchObject({
      code: 3,
      because: expect.stringContaining('isLate'),
    });
  });

  test('the faults of a shrunk file are optional until the user edits them', async () => {
    const { touchstone, find, edit } = openProject('kept-failures');
    await touchstone('explore ./real-time.yaml --seeds 1 --first-seed 1 --jobs 1 --shrink');
    const [file] = find('runs/**/*-seed-1.yaml');
    const renamed = `run ./${file} --system ${openProject('kept-failures', 'renamed').folder}/system.yaml`;
    expect((await touchstone(renamed)).code).toBe(0);
    edit(file, 'message: forward_done', 'message: other');
    expect((await touchstone(renamed)).code).toBe(3);
  });

  test('a replay in real time that misses the violation is undecided in --json too', async () => {
    const { history } = await openProject('kept-failures').runJson('run ./real-time.yaml');
    const replay = await openProject('kept-failures', 'fixed').runJson(`replay ${history} --system ./system.yaml`);
    expect(replay).toMatchObject({ code: 3, verdict: 'unknown', asExpected: false });
  });
});

describe('secrets', () => {
  // Seed 2 meets the second bug if the node has it, seed 3 meets the first, and seed 4 neither.
  const SEARCH = 'explore ./load.yaml --first-seed 2 --seeds 3 --jobs 1';
  // A longer phrase may be a passphrase. The history has a placeholder for it, which changes the name of a crash that quotes it.
  const WORDS = ['postgres', 'redis', 'connection', 'closed', 'Error', 'handle', 'died', 'is closed'];

  const CASES: [stage: string, known: string, code: number][] = [
    ['two-bugs', 'failures-from-ci', 1],
    ['one-bug', 'failures', 0],
  ];

  test.each(CASES)('never change the exit code of a search with %s and --known %s', async (stage, known, expected) => {
    const { touchstone } = openProject('crash-names', stage);
    addSecrets(WORDS.map((value) => ({ name: 'DB_PASSWORD', value, isWithheld: true })));
    expect((await touchstone(`${SEARCH} --no-shrink --known ./${known}`)).code).toBe(expected);
  });

  test('in the name of a crash stay out of reports, kept files and shards', async () => {
    const { touchstone, find, read } = openProject('crash-names');
    addSecrets([{ name: 'DB_PASSWORD', value: 'postgres', isWithheld: true }]);
    const results = [
      await touchstone(`${SEARCH} --save-failures ./kept --json --junit ./runs/j.xml`),
      await touchstone(`${SEARCH} --known ./kept --shard 1/1 --json`),
      await touchstone('explore ./load.yaml --merge ./runs --known ./kept --json'),
      await touchstone('run ./kept --json --html ./runs/r.html'),
    ];
    expect(results.map(({ code }) => code)).toEqual([1, 0, 0, 1]);
    const files = find('{runs,kept}/**').filter((file) => !file.endsWith('.jsonl'));
    expect(files.filter((file) => /postgres\b/.test(file + read(file)))).toEqual([]);
    expect(JSON.stringify(results).match(/.{60}postgres/g)).toBeNull();
    resetSecrets();
    expect((await touchstone(`${SEARCH} --known ./kept`)).code).toBe(0);
  });
});
