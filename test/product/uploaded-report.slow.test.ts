/**
 * Reads HTML reports in Chromium as their users do: copied away from the runs that they describe, on a small screen, and
 * with the keyboard. One browser and one tab serve all tests.
 */
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runCli } from '../support/cli/run-cli.js';
import { launchBrowser, MISSING_BROWSER } from '../support/report/browser.js';
import { isOnScreen, RECORD_DRAWN_TEXT, waitForDrawn } from '../support/report/page-probes.js';

const inBrowser = MISSING_BROWSER !== undefined && process.env.CI !== 'true' ? describe.skip : describe;

const RUNS = {
  snapshot: 'snapshot-bank/mutant-channels-not-recorded',
  faults: 'paxos-bank/reference-random-faults',
  shards: 'shard-bank/mutant-written-over',
  queue: 'mutex-ledger/mutant-queue-ignored',
};
const LAPTOP = { width: 1366, height: 768 };
const NEMESIS_LOG = `{:process 0, :type :invoke, :f :write, :value 1, :time 1000000}
{:process 0, :type :ok, :f :write, :value 1, :time 2000000}
{:process :nemesis, :type :info, :f :failpoint, :value {:node "n2" :name "before-save"}, :time 3000000}
{:process :nemesis, :type :info, :f :failpoint, :value :triggered, :time 3500000}
{:process 1, :type :invoke, :f :write, :value 2, :time 4000000}
{:process 2, :type :invoke, :f :write, :value 9, :time 4200000}
{:process 2, :type :fail, :f :write, :value 9, :error :no-leader, :time 4500000}
{:process 1, :type :ok, :f :write, :value 2, :time 5000000}
{:process 0, :type :invoke, :f :read, :value nil, :time 6000000}
{:process 0, :type :ok, :f :read, :value 1, :time 7000000}
`;

let folder: string;
let browser: Browser;
let tab: Page;
const printed: Record<string, string> = {};
const errors: string[] = [];

async function writeReports(): Promise<void> {
  const write = async (name: string, args: string[]) => {
    printed[name] = (await runCli([...args, '--html', join(folder, 'made', `${name}.html`)])).out;
  };
  const simulated = ['--sim', '--out', join(folder, 'runs')];
  for (const [name, scenario] of Object.entries(RUNS)) await write(name, ['run', scenario, ...simulated]);
  const suite = ['--mutant', 'queue-ignored', '--first', '8', '--seeds', '1', '--jobs', '1', '--no-shrink'];
  await write('suite', ['conform', 'mutex-ledger', ...suite, ...simulated]);
  writeFileSync(join(folder, 'history.edn'), NEMESIS_LOG);
  await write('nemesis', ['check', join(folder, 'history.edn')]);
  const tie = join(PACKAGE_ROOT, 'checkers/mutual-exclusion/testdata/fail-request-order.jsonl');
  await write('tie', ['check', tie, '--checker', 'mutual-exclusion']);
  rmSync(join(folder, 'runs'), { recursive: true });
  renameSync(join(folder, 'made'), join(folder, 'uploaded'));
}

const urlOf = (name: string) => pathToFileURL(join(folder, 'uploaded', `${name}.html`)).href;
const waitUntilReady = () => tab.waitForSelector('body[data-ready]', { state: 'attached' });
const waitForText = (selector: string, hasText: string | RegExp) =>
  tab.locator(selector, { hasText }).first().waitFor({ state: 'attached' });
const waitForSelected = (hasText: string | RegExp) => waitForText('#events [aria-current]', hasText);
const hasFocus = (selector: string) => tab.evaluate(`document.activeElement.matches(${JSON.stringify(selector)})`);

async function open(name: string, viewport = LAPTOP, fragment = ''): Promise<void> {
  await tab.goto('about:blank');
  await tab.setViewportSize(viewport);
  await tab.goto(urlOf(name) + fragment);
  if (name !== 'suite') await waitUntilReady();
}

async function press(...keys: string[]): Promise<void> {
  for (const key of keys) await tab.keyboard.press(key);
}

async function tabTo(selector: string): Promise<void> {
  for (let presses = 0; !(await hasFocus(selector)); presses++) {
    if (presses > 60) throw new Error(`Tab does not reach ${selector}`);
    await press('Tab');
  }
}

async function search(text: string): Promise<void> {
  await press('Escape', '/');
  await tab.keyboard.insertText(text);
  await press('Enter');
  await waitForText('#found', /found|no match/);
}

inBrowser('an uploaded report', () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'touchstone-uploaded-'));
    await writeReports();
    browser = await launchBrowser();
    tab = await browser.newPage();
    tab.on('console', (message) => void errors.push(message.text()));
    tab.on('pageerror', (error) => void errors.push(error.message));
    await tab.addInitScript(RECORD_DRAWN_TEXT);
  }, 300_000);
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true });
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));

  test('text, diagram and timeline agree that a transfer is received after the cut', async () => {
    await open('snapshot');
    for (const text of [printed.snapshot, await tab.innerText('.explanation')])
      expect(text).not.toMatch(/Transfer c2-1.*last input before #30/);
    expect(printed.snapshot).toMatch(/#52 5\.552 ms +n1 +receives n2's Transfer/);
    expect(await tab.innerText('.diagram [data-events="52"]')).toMatch(/receives n2's Transfer.*5\.552 ms/s);
    await tab.evaluate('location.hash = "e22"');
    await waitForSelected(/Transfer, received at #52/);
    expect((await waitForDrawn(tab, /^inbox: Transfer/)).join()).not.toContain('receives Transfer');
  });

  test('the keyboard copies exactly the command, from a button beside the verdict', async () => {
    await open('queue');
    await tabTo('header .copy');
    await press('Enter');
    await waitForText('header .copy', 'Copied');
    await press('/', 'ControlOrMeta+v');
    const copied = await tab.inputValue('#text');
    expect(copied).toMatch(/ run \S*mutant-queue-ignored\S* --seed \d+ --sim$/);
    expect(copied).toBe(await tab.textContent('.command'));
  });

  test.each([768, 650])('the timeline has the nodes and the selected row in view at a height of %i', async (height) => {
    await open('faults', { width: 1366, height });
    expect(await isOnScreen(tab, '#run-chart')).toBe(true);
    await press('2', 'ArrowRight');
    await waitForSelected('#0');
    expect(await waitForDrawn(tab, 'n6')).toEqual(expect.arrayContaining(['n1', 'n4']));
    const row = (await tab.locator('#events [aria-current]').boundingBox())!;
    expect(row.y + row.height).toBeLessThanOrEqual((await tab.locator('#keys').boundingBox())!.y);
    await press('c');
    await tab.selectOption('#participant', 'n6');
    expect(await waitForDrawn(tab, 'n6')).not.toContain('n1');
  });

  test('every crash has a label, its band selects it, and zooming keeps it in view', async () => {
    await open('faults');
    const crashes = (await tab.locator('.band-list a').allTextContents()).filter((label) => label.endsWith(' down'));
    expect(crashes.length).toBeGreaterThan(1);
    expect(await tab.locator('.band-labels a').allInnerTexts()).toEqual(expect.arrayContaining(crashes));
    const node = crashes[0]!.split(' ')[0];
    await tab.locator('.plot .band', { hasText: crashes[0]! }).locator('rect').first().click({ force: true });
    await waitForSelected(`${node} crash`);
    await tab.click('#zoom-all');
    expect(await waitForDrawn(tab, crashes[1]!)).toContain(crashes[0]);
    await press(...'+++++++++');
    const ticks = (await waitForDrawn(tab, /^crashes/)).filter((text) => /^[\d.]+ m?s$/.test(text));
    expect(ticks).toEqual([...new Set(ticks)]);
  });

  test('the keyboard follows one transfer from its request to its reply, and finds a fault and a number', async () => {
    await open('faults');
    await search('c3-1');
    await waitForSelected(/c3 invoke/);
    const lines = await tab.locator('#events a').allInnerTexts();
    expect(lines.filter((line) => /c3-1\d/.test(line) && !/c3-1\b/.test(line))).toEqual([]);
    const [, count] = /^1 of (\d+) found$/.exec(await tab.innerText('#found'))!;
    await press('Shift+Enter');
    await waitForText('#found', `${count} of ${count} found`);
    await press('Enter');
    await waitForText('#event', 'completed at');
    await tab.locator('#event a').focus();
    await press('Enter');
    await waitForSelected(/c3 ok/);
    expect(await hasFocus('#event a')).toBe(true);

    const crash = (await tab.locator('.band-list a').first().textContent())!;
    await search(crash);
    await waitForSelected(`${crash.split(' ')[0]} crash`);
    await search('#5204');
    await waitForSelected('#5204 ');
    await press('Escape');
    await tabTo('#events [aria-current]');
    await press('Enter');
    expect(await hasFocus('#events [aria-current]')).toBe(true);
  });

  test('a link keeps its violation', async () => {
    await open('shards');
    await press('n');
    await tabTo('.violation.current .steps a');
    const [rule, event] = [await tab.innerText('#violations [aria-current]'), await tab.innerText(':focus')];
    expect(rule).not.toBe(await tab.innerText('#violations a'));
    await press('Enter', 'ArrowRight', 'ArrowLeft');
    await tab.reload();
    await waitUntilReady();
    expect(await tab.innerText('#violations [aria-current]')).toBe(rule);
    await waitForSelected(`${event} `);
  });

  test('the words of a step show its event, and so does a second click on its number', async () => {
    await open('queue');
    const step = tab.locator('.steps li').first();
    await step.click({ position: { x: 40, y: 8 } });
    await waitForSelected(`${await step.locator('a').innerText()} `);
    await tab.setViewportSize({ width: 390, height: 800 });
    for (let clicks = 0; clicks < 2; clicks++) {
      await step.locator('a').click();
      expect(await isOnScreen(tab, '#lanes')).toBe(true);
      await tab.evaluate('scrollTo(0, 0)');
    }
  });

  test('a phone has whole labels, and an unknown event is called that', async () => {
    await open('shards', { width: 390, height: 800 }, '#e99999');
    expect(await tab.innerText('#event')).toBe('This page has no event #99999.');
    expect(await tab.locator('#events [aria-current]').count()).toBe(0);
    expect(await tab.locator('.band-labels a:visible').count()).toBe(0);
    expect(await tab.locator('.band-list a').first().innerText()).toBe(await tab.textContent('#violations a'));
    expect(await tab.locator('html').evaluate((root) => root.scrollWidth)).toBeLessThanOrEqual(390);
  });

  test('the chart marks an overlap where it begins, and equal clocks get their tie-break', async () => {
    await open('queue');
    const entered = await tab.locator('.steps li', { hasText: 'is still inside' }).locator('a').first().textContent();
    const mark = tab.locator('.band-list a', { hasText: 'physical-overlap' });
    expect(await mark.getAttribute('href')).toBe(entered!.replace('#', '#e'));
    await open('tie');
    expect(await tab.innerText('.because')).toContain('both requests had clock 1, and the tie goes to n1');
  });

  test('a suite begins with its broken requirements, which quote the specification and link to their runs', async () => {
    await open('suite');
    expect(await isOnScreen(tab, 'main > :first-child#requirements .requirement')).toBe(true);
    expect(await tab.innerText('.contents a')).toMatch(/^Broken requirements \d+$/);
    const quoted = await tab.locator('.requirement > p:first-child, .requirement blockquote').allTextContents();
    expect(quoted.join()).not.toContain('`');
    expect(await tab.locator('.requirement code').count()).toBeGreaterThan(0);
    await tabTo('.requirement a');
    await press('Enter');
    await waitUntilReady();
    expect(await tab.innerText('.verdict')).toBe('FAIL');
  });

  test('every link of a suite leads to a file of the upload, and to something in that file', async () => {
    const pages = readdirSync(join(folder, 'uploaded', 'suite.html-pages')).map((name) => `suite.html-pages/${name}`);
    expect(pages.length).toBeGreaterThan(0);
    for (const page of ['suite.html', ...pages].map((name) => join(folder, 'uploaded', name))) {
      for (const [, href] of readFileSync(page, 'utf8').matchAll(/<a [^>]*href="([^"]*)"/g)) {
        const url = new URL(href!, pathToFileURL(page));
        expect(fileURLToPath(url).startsWith(join(folder, 'uploaded'))).toBe(true);
        const target = readFileSync(url, 'utf8');
        // The script finds an event.
        if (!/^(#(v\d+\/)?e\d+)?$/.test(url.hash))
          expect([href, target.includes(`id="${url.hash.slice(1)}"`)]).toEqual([href, true]);
      }
    }
  });

  test('one press of Back, or the link to the overview, returns to the row that was left', async () => {
    await open('suite', { width: 1366, height: 400 });
    const link = tab.locator('.group > .run > summary a').last();
    const row = `#${await link.evaluate((anchor) => anchor.closest('.run')!.id)} > summary`;
    await link.click();
    await waitUntilReady();
    await press(...'kkkkkk', 'ArrowLeft', 'ArrowLeft');
    await tab.goBack();
    expect([tab.url(), await isOnScreen(tab, row)]).toEqual([urlOf('suite'), true]);

    await tab.setViewportSize(LAPTOP);
    await link.click();
    await waitUntilReady();
    await tabTo('.diagram summary');
    await press('Enter', 'j');
    expect(await hasFocus('.diagram .selected > summary')).toBe(true);
    await tab.getByRole('link', { name: 'Overview' }).press('Enter');
    await tab.waitForURL(/suite\.html#run-\d+$/);
    expect(await isOnScreen(tab, row.replace(' >', ':target >'))).toBe(true);
  });

  test("text and page have the details of both of a nemesis's entries", async () => {
    await open('nemesis');
    for (const text of [printed.nemesis, await tab.innerText('.explanation'), await tab.innerText('#run-chart')])
      expect(text).toContain('failpoint: node=n2 name=before-save, triggered');
  });
});
