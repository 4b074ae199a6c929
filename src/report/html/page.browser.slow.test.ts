import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { launchBrowser, MISSING_BROWSER } from '../../../test/support/report/browser.js';
import { HOSTILE_STRINGS } from '../../../test/support/report/hostile-strings.js';
import { isOnScreen, RECORD_DRAWN_TEXT, waitForDrawn } from '../../../test/support/report/page-probes.js';
import { SAMPLE_EVENTS, sampleHistory } from '../../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../../test/support/report/sample-report.js';
import { playLostUpdate, sampleServicePage } from '../../../test/support/report/sample-service.js';
import type { EventLine } from '../../history/event.js';
import { readLog } from '../../history/logs/read-log.js';
import { RECORDED_SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { runInSimulation } from '../../run/simulate-in-memory.js';
import { parseScenario } from '../../scenario/parse.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { NodeLog } from '../node-log.js';
import { renderHtmlReport } from './page.js';

/** These tests open the HTML report in Chromium. Without Chromium they are skipped locally, but fail in CI. */
const isRequired = process.env.CI === 'true';
const inBrowser = MISSING_BROWSER !== undefined && !isRequired ? describe.skip : describe;

const script = readFileSync(join(PACKAGE_ROOT, 'dist', 'timeline.js'), 'utf8');

/** A log without times that has one write: in a format for operations, and in one for transactions. */
const WRITES_OF_SEVEN: Record<string, string> = {
  edn: '{:type :invoke :f :write :value 7 :process 0}\n{:type :ok :f :write :value 7 :process 0}\n',
  plume: 'w(1,7,0,0)\n',
};

inBrowser('the HTML report in a browser', () => {
  let browser: Browser;
  let folder: string;
  const browserErrors: string[] = [];

  beforeAll(async () => {
    browser = await launchBrowser();
    folder = mkdtempSync(join(tmpdir(), 'touchstone-page-'));
  });
  afterAll(async () => {
    await browser?.close();
    if (folder !== undefined) rmSync(folder, { recursive: true });
  });
  afterEach(() => expect(browserErrors.splice(0)).toEqual([]));

  async function openPage(html: string, options = {}): Promise<Page> {
    const file = join(folder, 'report.html');
    writeFileSync(file, html);
    const tab = await browser.newPage(options);
    tab.on('console', (message) => void browserErrors.push(message.text()));
    tab.on('pageerror', (error) => void browserErrors.push(error.message));
    tab.on('dialog', (dialog) => void browserErrors.push(`a dialog: ${dialog.message()}`));
    await tab.addInitScript(RECORD_DRAWN_TEXT);
    await tab.goto(`file://${file}`);
    await tab.waitForSelector('body[data-ready]', { state: 'attached' });
    return tab;
  }

  function importedPage(operations: readonly object[]): string {
    const file = join(folder, 'log.json');
    writeFileSync(file, JSON.stringify(operations));
    return renderHtmlReport(sampleReport(), readLog(file), script);
  }

  test('shows the traffic of a service, the details of an exchange, and the merged logs', async () => {
    const hostile = '</script><img src=x onerror=alert(1)>\u001b[2J\u202e';
    const tab = await openPage(
      sampleServicePage(script, (service) => {
        playLostUpdate(service);
        service.send(300, 'worker db', `INSERT ${hostile} => INSERT 1`, { details: `a detail\n${hostile}` });
        service.fault(400, 450, 'crash', 'broker');
      }),
      { viewport: { width: 1400, height: 1200 } },
    );
    const waitForDetails = (hasText: string) => tab.locator('#event', { hasText }).waitFor();
    expect(await tab.locator('.diagram .lanes b').allInnerTexts()).toEqual(
      expect.arrayContaining(['db', 'broker', 'worker']),
    );
    await tab.locator('.diagram summary', { hasText: 'SELECT sold' }).first().click();
    await waitForDetails('1 row: sold=0');
    expect(await tab.getAttribute('body', 'data-view')).toBe('diagram');

    await tab.click('#views a[href="#traffic"]');
    const lines = tab.locator('#exchanges code');
    expect(await lines.allInnerTexts()).toContain('crash of broker');
    expect(await lines.filter({ hasText: 'outbox' }).count()).toBe(0);
    await tab.check('#traffic-routine');
    expect(await lines.filter({ hasText: 'outbox' }).count()).toBe(12);
    await tab.fill('#traffic-text', 'update items');
    expect(await tab.innerText('#traffic-count')).toBe('2 of 50 exchanges');
    await tab.fill('#traffic-text', '');
    await tab.selectOption('#traffic-member', 'worker');
    await lines.first().click();
    await waitForDetails('a detail');
    expect(await tab.innerText('#event')).toContain('</script><img src=x onerror=alert(1)>\\x1b[2J\\u202e');
    expect(await tab.locator('img').count()).toBe(0);
    expect((await tab.locator('#log-lines li').allInnerTexts()).map((line) => line.split(' ms ')[1])).toEqual([
      'db: first',
      'n1: first',
      'db: second',
      'n1: second',
    ]);
    await tab.click('#views a[href="#timeline"]');
    await waitForDrawn(tab, 'db');
  });

  test('bounds the traffic on a page, and pages through it', async () => {
    const html = sampleServicePage(script, (service) => {
      playLostUpdate(service);
      for (let i = 0; i < 25_000; i++) service.send(1000 + i, 'worker db', `${i} bytes`, { protocol: 'tcp' });
    });
    expect(html.length).toBeLessThan(1e6);
    const tab = await openPage(html);
    await tab.click('#views a[href="#traffic"]');
    expect(await tab.innerText('#traffic-count')).toBe('20,000 of 20,000 exchanges; the page leaves out 5,049 more');
    await tab.click('#traffic-later');
    const lines = await tab.locator('#exchanges code').allInnerTexts();
    expect([lines.length, lines[0]]).toEqual([300, '286 bytes']);
  });

  test('selects events by link, arrow key and search, and filters by participant and type', async () => {
    const tab = await openPage(failedRun());
    const waitForSelected = (hasText: string | RegExp) =>
      tab.locator('#events [aria-current]', { hasText }).waitFor({ state: 'attached' });
    const [first, second] = await tab.locator('.steps a').allInnerTexts();
    await waitForSelected(second!);
    await tab.click('.steps li:nth-child(1) a');
    await waitForSelected(first!);
    await tab.keyboard.press('ArrowRight');
    await waitForSelected(`#${Number(first!.slice(1)) + 1}`);
    await tab.keyboard.press('/');
    await tab.keyboard.type('RELEASE request=1');
    await tab.keyboard.press('Enter');
    await waitForSelected('RELEASE request=1');
    await tab.fill('#text', '');
    await tab.selectOption('#participant', 'n2');
    await tab.selectOption('#type', 'REPLY');
    const others = tab.locator('#events a:not([aria-current])', { hasNotText: 'REPLY' });
    await others.first().waitFor({ state: 'detached' });
    const lines = await tab.locator('#events li:not(:has([aria-current])) a').allInnerTexts();
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.filter((line) => !/ ms +n2 .*REPLY/.test(line))).toEqual([]);
    await tab.fill('#text', 'text that never occurs');
    await tab.keyboard.press('Enter');
    await tab.locator('#found', { hasText: 'no matching event' }).waitFor();
    await tab.close();
  });

  test.each(['light', 'dark'] as const)(
    'draws the timeline and fits a phone screen in %s mode',
    async (colorScheme) => {
      const tab = await openPage(failedRun(), { colorScheme, viewport: { width: 390, height: 800 } });
      expect(await tab.locator('html').evaluate((root) => root.scrollWidth)).toBeLessThanOrEqual(390);
      const background = await tab
        .locator('body')
        .evaluate((body) => body.ownerDocument.defaultView.getComputedStyle(body).backgroundColor);
      expect(background).toBe(colorScheme === 'light' ? 'rgb(255, 255, 255)' : 'rgb(23, 24, 27)');
      const colors = await tab.locator('#lanes').evaluate((canvas) => {
        const { data } = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height);
        return new Set(new Uint32Array(data.buffer)).size;
      });
      expect(colors).toBeGreaterThan(10);
      await tab.close();
    },
  );

  test('the first screen shows the lost messages, and a click shows a body without scripts', async () => {
    const tab = await browser.newPage({ javaScriptEnabled: false, viewport: { width: 1440, height: 900 } });
    await tab.setContent(failedRun('scenarios/paxos-bank/mutant-answered-before-agreed.yaml'));
    const diagram = tab.locator('.first .diagram');
    const { y, height } = (await diagram.boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(900);
    expect(await diagram.locator('.lanes b').allInnerTexts()).toEqual(expect.arrayContaining(['c1', 'n1', 'n2', 'n3']));
    const labels = await diagram.locator('.label').allInnerTexts();
    expect(labels).toEqual(
      expect.arrayContaining([
        'n1 → n2, n3 ACCEPT slot 1, c1-1 lost with 1 unsynced write',
        expect.stringMatching(/^n1 crashes: had synced/),
      ]),
    );
    expect(labels.join()).not.toContain('HEARTBEAT');
    expect(await diagram.locator('.witness', { hasText: 'transfer_ok c1-1' }).locator('.step').count()).toBe(1);
    expect(await tab.locator('.first .related').innerText()).toContain('exactly-once/lost');
    const accept = diagram.locator('details', { hasText: 'ACCEPT slot 1, c1-1 lost' });
    expect(await accept.innerText()).not.toContain('"entries"');
    await accept.locator('summary').click();
    expect(await accept.innerText()).toContain('"entries"');
    await tab.click('#views a[href="#timeline"]');
    expect(await tab.innerText('#timeline')).toContain('The timeline needs JavaScript.');
    await tab.close();
  });

  test('one click leads to the timeline, which shows the violation with times, faults and labels', async () => {
    const tab = await openPage(failedRun('scenarios/paxos-bank/mutant-answered-before-agreed.yaml'), DESKTOP);
    const link = tab.locator('#views a[href="#timeline"]');
    expect((await link.boundingBox())!.y).toBeLessThan(DESKTOP.viewport.height);
    await link.click();
    const { y, height } = (await tab.locator('#lanes').boundingBox())!;
    expect([y >= 0, y + height <= DESKTOP.viewport.height]).toEqual([true, true]);
    const witness = await tab.locator('#events .witness [aria-current]').innerText();
    const texts = await waitForDrawn(tab, /^ACCEPT slot 1/);
    expect(texts).toEqual(expect.arrayContaining(['n1 down', 'loss of ACCEPT from n1 to n2']));
    const ticks = texts.filter((text) => /^[\d.]+ ms$/.test(text)).map(Number.parseFloat);
    expect(ticks.length).toBeGreaterThan(1);
    expect(ticks).toEqual([...new Set(ticks)].sort((a, b) => a - b));
    const witnessMs = Number.parseFloat(witness.split(/ +/)[1]!);
    expect([ticks[0]! <= witnessMs, witnessMs <= ticks.at(-1)!]).toEqual([true, true]);

    await tab.uncheck('#even');
    await tab.click('#zoom-all');
    await waitForDrawn(tab, /^1(\.0)? s$/);
    await tab.click('#whole-run', { position: { x: 80, y: 10 } });
    await tab.locator('#events li:not(.witness) [aria-current]').waitFor();
    await tab.click('#zoom-focus');
    await tab.locator('#events .witness [aria-current]').waitFor();
    await tab.close();
  });

  test('shows explanation, diagram and details as fixed panes, which keys and clicks drive', async () => {
    const tab = await openPage(failedRun('scenarios/paxos-bank/mutant-answered-before-agreed.yaml'), DESKTOP);
    for (const pane of ['#run-chart', '.explanation', '.diagram', '#details', '#keys'])
      expect([pane, await isOnScreen(tab, pane)]).toEqual([pane, true]);
    expect(await tab.locator('html').evaluate((root) => root.scrollHeight)).toBe(900);
    const waitForDetails = (hasText: string) => tab.locator('#event h3', { hasText }).waitFor();
    await tab.locator('.diagram summary', { hasText: 'ACCEPT slot 1' }).first().click();
    await waitForDetails('n1 ACCEPT slot 1');
    expect(await tab.innerText('#event')).toContain('"entries"');
    await tab.keyboard.press('j');
    await waitForDetails('transfer_ok c1-1');
    expect(await tab.innerText('.diagram .selected')).toContain('transfer_ok c1-1');
    await tab.keyboard.press('3');
    expect([await tab.isVisible('#checks'), await tab.isVisible('.diagram')]).toEqual([true, false]);
    await tab.keyboard.press('c');
    expect(await tab.isVisible('#run-chart')).toBe(false);
    await tab.setViewportSize({ width: 390, height: 800 });
    expect([await tab.isVisible('#checks'), await tab.isVisible('.diagram')]).toEqual([true, true]);
    await tab.close();
  });

  test('shows one violation at a time, and a key leads to the next', async () => {
    const violation = (rule: string, event: number) => ({
      ...sampleVerdict('fail').violations[0]!,
      rule,
      events: [event],
      steps: [{ why: `step of ${rule}`, events: [event] }],
    });
    const checks = [{ ...sampleVerdict('fail'), violations: [violation('one', 20), violation('two', 1)] }];
    const tab = await openPage(
      renderHtmlReport({ ...sampleReport(), checks }, simulate(FUNDS_CHECKED_EARLY).log!, script),
    );
    const shown = () => tab.locator('.steps:visible').allInnerTexts();
    const [first] = await shown();
    await tab.keyboard.press('n');
    await tab.locator('#violations a:last-child[aria-current]').waitFor();
    expect([first, ...(await shown())].sort()).toEqual(
      ['one', 'two'].map((rule) => expect.stringContaining(`step of ${rule}`)),
    );
    await tab.close();
  });

  test('a click on a lost write or a fault in the chart leads to its event in the timeline', async () => {
    const tab = await openPage(failedRun('scenarios/paxos-bank/mutant-answered-before-agreed.yaml'), DESKTOP);
    const { x, y, width, height } = (await tab.locator('.plot .lost').boundingBox())!;
    await tab.mouse.click(x + width / 2, y + height / 2);
    await tab.locator('#events [aria-current]', { hasText: /c1 ok .*c1-1/ }).waitFor();
    await tab.keyboard.press('1');
    await tab.locator('.band-labels a', { hasText: 'n1 down' }).click();
    await tab.locator('#events [aria-current]', { hasText: 'n1 crash' }).waitFor();
    await tab.close();
  });

  // The other tests open Touchstone's own histories.
  test.each(Object.keys(WRITES_OF_SEVEN))('draws the timeline of a log in the format %s', async (format) => {
    const file = join(folder, 'log');
    writeFileSync(file, WRITES_OF_SEVEN[format]!);
    const tab = await openPage(renderHtmlReport({ ...sampleReport(), checks: [] }, readLog(file, format), script));
    await waitForDrawn(tab, 'event');
    expect(await tab.innerText('#run-chart')).toContain('by event number');
    expect(await tab.innerText('#events')).toContain('7');
    await tab.close();
  });

  test('3,000 processes share lanes if they take turns, and scroll if they overlap', async () => {
    const write = (type: string) => (process: number) => ({ process, type, f: 'write', value: process });
    const processes = Array.from({ length: 3000 }, (_, process) => process);
    const inTurn = await openPage(importedPage(processes.flatMap((p) => [write('invoke')(p), write('ok')(p)])));
    expect(await waitForDrawn(inTurn, '3,000 clients')).toEqual(expect.arrayContaining(['event', '#0']));
    await waitForDrawn(inTurn, /^p1:\swrite/);
    await inTurn.close();

    const tab = await openPage(importedPage([...processes.map(write('invoke')), ...processes.map(write('ok'))]));
    expect(await waitForDrawn(tab, 'p0')).not.toContain('p2999');
    expect((await tab.locator('#lanes').boundingBox())!.height).toBeLessThan(720);
    await tab.evaluate('location.hash = "e2999"');
    expect(await waitForDrawn(tab, 'p2999')).not.toContain('p0');
    await tab.close();
  });

  test("shows a node's log beside its events, as text", async () => {
    const { log: history, checks } = simulate(FUNDS_CHECKED_EARLY);
    const logOf = (node: string, lines: string[], times: number[]): NodeLog => ({
      file: `${node}.1.log`,
      process: history!.processes.findIndex(({ participant }) => participant === node),
      read: () => ({ lines, times }),
    });
    const block = history!.kind.indexOf(history!.kindOf('node', 'block'));
    const node = history!.processes[history!.process[block]!]!.participant;
    const other = node === 'n3' ? 'n2' : 'n3';
    const logs = [
      logOf(other, Object.values(HOSTILE_STRINGS), []),
      logOf(node, ['starting', 'appending', 'stopping'], [0, history!.time[block]!, history!.time.at(-1)!]),
    ];
    const report = { ...sampleReport(), verdict: 'fail' as const, checks };
    const tab = await openPage(renderHtmlReport(report, history!, script, undefined, logs), DESKTOP);
    await tab.evaluate(`location.hash = "e${block}"`);
    await tab.locator('#log-lines .current', { hasText: 'appending' }).waitFor();
    expect(await tab.locator('#log-lines .later').allInnerTexts()).toEqual([expect.stringMatching(/ms stopping$/)]);
    expect(await isOnScreen(tab, '#log-pane')).toBe(true);
    await tab.click('#log-lines .later a');
    await tab.locator('#log-lines .current', { hasText: 'stopping' }).waitFor();

    await tab.selectOption('#log-file', `${other}.1.log`);
    expect(await tab.innerText('#log-note')).toContain('no times');
    expect(await tab.locator('#log-lines *').count()).toBe(Object.keys(HOSTILE_STRINGS).length);
    await tab.close();
  });

  test('hostile text from nodes creates no elements', async () => {
    const countElements = async (texts: readonly string[]) => {
      const tab = await openPage(pageWithTexts(texts));
      const count = await tab.locator('body *').count();
      await tab.close();
      return count;
    };
    const hostile = Object.values(HOSTILE_STRINGS);
    expect(await countElements(hostile)).toBe(await countElements(hostile.map((_, i) => `harmless ${i}`)));
  });
});

const DESKTOP = { viewport: { width: 1440, height: 900 } };
const FUNDS_CHECKED_EARLY = 'scenarios/mutex-ledger/mutant-funds-checked-early.yaml';

function simulate(file: string) {
  return runInSimulation(
    parseScenario(readFileSync(join(PACKAGE_ROOT, file), 'utf8'), file, RECORDED_SCENARIO_CONTEXT),
  );
}

function failedRun(file = FUNDS_CHECKED_EARLY): string {
  const { log, checks } = simulate(file);
  return renderHtmlReport({ ...sampleReport(), verdict: 'fail', checks }, log!, script);
}

function pageWithTexts(texts: readonly string[]): string {
  const events = texts.flatMap((text, i): EventLine[] => [
    { v: 'node', k: 'block', node: 'n1', life: 1, seq: 4 + i, body: JSON.stringify({ [text]: text, list: [text] }) },
    { v: 'run', k: 'misbehaved', node: 'n1', life: 1, why: text },
  ]);
  return renderHtmlReport(sampleReport(texts.join('')), sampleHistory([...SAMPLE_EVENTS, ...events]), script);
}
