import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { testUnlessMissing } from '../../../test/support/external-programs.js';
import { launchBrowser, MISSING_BROWSER } from '../../../test/support/report/browser.js';
import { sampleHistory } from '../../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { escapeXml } from '../../report/escape.js';
import type { Report } from '../../report/report.js';
import { createHtmlWriter } from './html-file.js';

const PASS: Report = {
  ...sampleReport(),
  verdict: 'pass',
  asExpected: true,
  unmet: [],
  checks: [sampleVerdict('pass')],
};

let folder: string;
let file: string;
let pages: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'touchstone-overview-'));
  file = join(folder, 'all #1.html');
  pages = `${file}-pages`;
});
afterEach(() => rmSync(folder, { recursive: true }));

const read = (path: string) => readFileSync(path, 'utf8');
const linksOf = (html: string) => [...html.matchAll(/<a href="([^#][^"]*)"/g)].map(([, link]) => link!);
const fixOf = (html: string) => /<section class="fix">.*?<\/section>/s.exec(html)?.[0];
const groupsOf = (html: string) =>
  [...html.matchAll(/class="group" id="\w+"><h2>(.*?)<\/h2>/g)].map(([, title]) =>
    title!.replace(/<.*?>/g, '').replace(/ +/g, ' '),
  );

function failure(rule: string, summary = 'n1 did wrong.'): Report {
  const verdict = sampleVerdict('fail', summary);
  return { ...sampleReport(), unmet: [], checks: [{ ...verdict, violations: [{ ...verdict.violations[0]!, rule }] }] };
}

function writeOverview(reports: readonly Report[], isOverview = false): string {
  const writer = createHtmlWriter(file);
  const history = sampleHistory();
  for (const report of reports) writer.add(report, history);
  writer.write({ isOverview });
  return read(file);
}

test('groups runs by rule, with unexpected and frequent failures first', () => {
  const expected = { ...failure('overlap'), asExpected: true };
  const html = writeOverview([PASS, expected, failure('rare'), failure('overlap'), failure('overlap')]);
  expect(groupsOf(html)).toEqual([
    'FAIL mutual-exclusion/overlap 2 runs',
    'FAIL mutual-exclusion/rare 1 run',
    'FAIL mutual-exclusion/overlap 1 run, as expected',
    'PASS 1 run',
  ]);
  expect(linksOf(html)).toEqual([3, 4, 2, 1].map((n) => `all%20%231.html-pages/run-${n}.html`));
});

test("keeps users' text as text", () => {
  const text = '<img src=x> $& "';
  const html = writeOverview([{ ...sampleReport(text), ...failure(text, text), scenario: text }, PASS]);
  expect(html).toContain(escapeXml(text));
  expect(html).not.toContain('<img');
});

test('with thousands of runs, folds the rows and still shows a rare failure in full', () => {
  const writer = createHtmlWriter(file);
  const verbose = { ...PASS, remarks: ['x'.repeat(10_000)] };
  for (let n = 0; n < 3000; n++) writer.add(verbose, undefined);
  writer.add(failure('rare'), sampleHistory());
  writer.write();
  const html = read(file);
  expect(html.length).toBeLessThan(6e6);
  expect(html).toContain('<summary>3,000 passed</summary>');
  expect(html).toContain('class="diagram"');
  expect(linksOf(html)).toHaveLength(1);
});

test('removes its own old pages and no other file', () => {
  writeOverview([failure('a'), failure('a'), failure('a'), failure('a')]);
  renameSync(join(pages, 'run-4.html'), join(pages, 'kept.html'));
  writeFileSync(join(pages, 'run-1.html'), 'mine');
  symlinkSync(join(folder, 'absent'), join(pages, 'run-4.html'));
  expect(linksOf(writeOverview([failure('b'), PASS]))).toEqual(['all%20%231.html-pages/run-2.html']);
  expect(readdirSync(pages).sort()).toEqual(['kept.html', 'run-1.html', 'run-2.html', 'run-4.html']);
  expect(read(join(pages, 'run-1.html'))).toBe('mine');
  expect(read(join(pages, 'run-2.html'))).toContain('mutual-exclusion/b');
});

test('leaves no folder when every run passes', () => {
  writeOverview([failure('a'), PASS]);
  writeOverview([PASS, PASS]);
  expect(existsSync(pages)).toBe(false);
});

test('says so if a file has the name of the folder', () => {
  writeFileSync(pages, 'mine');
  const html = writeOverview([failure('a'), PASS]);
  expect(html).toContain('Pages could not be written');
  expect([linksOf(html), read(pages)]).toEqual([[], 'mine']);
});

test('chooses between a report and an overview by the number of runs', () => {
  expect(writeOverview([failure('a')])).toContain('<p class="verdict">FAIL</p>');
  expect(existsSync(pages)).toBe(false);
  expect(linksOf(writeOverview([failure('a'), failure('a'), failure('a')]))).toHaveLength(3);
  expect(linksOf(writeOverview([failure('a')], true))).toHaveLength(1);
});

test('explore counts all seeds and links to the saved ones', async () => {
  const seeds = ['--seeds', '5', '--first-seed', '1', '--jobs', '1'];
  const args = ['explore', 'mutex-ledger/mutant-stale-replies', ...seeds, '--out', join(folder, 'runs')];
  expect((await runCli([...args, '--html', file])).code).toBe(0);
  expect(groupsOf(read(file))).toEqual(['FAIL mutual-exclusion/stale-reply 5 seeds, as expected']);
  expect(linksOf(read(file))).toHaveLength(3);
  expect(fixOf(read(file))).toBeUndefined();
  expect(read(join(pages, 'run-3.html'))).toContain('in simulation, seed 3');
});

test('leads with the run to fix next, and folds the passes', () => {
  const writer = createHtmlWriter(file);
  const easiest = failure('rare', 'n1 did the first wrong thing.');
  for (const report of [PASS, easiest, failure('overlap'), failure('overlap')]) writer.add(report, sampleHistory());
  writer.write({ next: easiest });
  const html = read(file);
  expect(fixOf(html)).toMatch(/mutual-exclusion\/rare.*run-1\.html.*n1 did the first wrong thing/s);
  expect(html.indexOf('Fix next')).toBeLessThan(html.indexOf('class="group"'));
  expect(html).toMatch(/1 run<\/small><\/h2>\s*<details class="more"><summary>1 passed/);
});

test('conform and explore lead with what the terminal says to fix', async () => {
  const mutant = ['--mutant', 'credit-forgotten'];
  const flags = [...mutant, '--jobs', '1', '--no-shrink', '--out', join(folder, 'runs'), '--html', file];
  const { out } = await runCli(['conform', 'mutex-ledger', '--sim', '--seeds', '1', '--first', '2', ...flags]);
  const [, rule, sentence] = /Fix next: (\S+): (.*?)( \d checks failed: .*)?$/m.exec(out)!;
  expect(fixOf(read(file))).toContain(rule);
  expect(fixOf(read(file))).toContain(escapeXml(sentence!));

  const explored = await runCli([
    'explore',
    'mutex-ledger',
    '--first-seed',
    '1',
    '--seeds',
    '2',
    '--no-fail-fast',
    '--verbose',
    ...flags,
  ]);
  expect(fixOf(read(file))).toContain(`>seed ${/first on seed (\d+)/.exec(explored.out)![1]}<`);
  expect(read(file)).toContain(` ${/(\d+) behaviours/.exec(explored.out)![1]} in all<`);
}, 60_000);

test('explore lists a node that dies at its start only once', async () => {
  const program = join(folder, 'die.mjs');
  writeFileSync(program, 'process.exit(1);');
  const flags = ['--node', `node ${program}`, '--seeds', '1', '--jobs', '1', '--out', join(folder, 'runs')];
  await runCli(['explore', 'mutex-ledger/reference-contention', ...flags, '--html', file]);
  expect(groupsOf(read(file))).toEqual(['FAIL protocol/died 1 seed']);
  expect(read(file)).toContain('1 run could not start');
}, 30_000);

test('does not take its pages for a submission', async () => {
  const input = join(folder, 'input.csv');
  const submissions = join(folder, 'class');
  mkdirSync(submissions);
  writeFileSync(input, '1,"(5, 6, 4)"\n,PrintBalance(5)\n');
  for (const [name, balance] of Object.entries({ ann: 6, bob: 10 }))
    writeFileSync(join(submissions, `${name}.txt`), `✓ 5→6: 4\nPrintBalance(5)\nn1 : 6, n2 : ${balance}, n3 : 6\n`);
  const marks = join(submissions, 'marks.html');
  const args = ['check', '--system', 'paxos-bank', '--input', input, submissions, '--html', marks];
  await runCli(args);
  await runCli(args);
  expect(groupsOf(read(marks))).toEqual(['FAIL linearizability/no-order 1 submission', 'PASS 1 submission']);
});

testUnlessMissing(MISSING_BROWSER)('leads to the page of a failure and back, without scripts, on a phone', async () => {
  const scenarios = ['reference-contention', 'mutant-funds-checked-early'].map((name) => `mutex-ledger/${name}`);
  await runCli(['run', ...scenarios, '--sim', '--out', join(folder, 'runs'), '--html', file]);
  const browser = await launchBrowser();
  try {
    const tab = await browser.newPage({ javaScriptEnabled: false, viewport: { width: 390, height: 800 } });
    await tab.goto(pathToFileURL(file).href);
    await tab.getByRole('link', { name: 'balance is checked before the critical section' }).click();
    await tab.waitForURL(/run-1\.html$/);
    expect(await tab.innerText('header')).toContain('but account n1 held only 4');
    await tab.getByRole('link', { name: 'Overview' }).click();
    await tab.waitForURL(`${pathToFileURL(file).href}#run-1`);
    expect(await tab.innerText('.verdict')).toBe('1 of 2 passed, all as expected');
  } finally {
    await browser.close();
  }
});
