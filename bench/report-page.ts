import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { inTempDir } from '../test/campaigns/temp-dir.js';
import { generateBranchBankHistory } from '../test/generators/branch-bank-history.js';
import { launchBrowser } from '../test/support/report/browser.js';
import { measureCommand } from './measure-command.js';

const ROUNDS = 3;

/** Measures writing the HTML report of a generated history, and opening it in Chromium. */
export function benchReportPage(events: number): Promise<void> {
  return inTempDir(async (folder) => {
    const history = join(folder, 'history.jsonl');
    const page = join(folder, 'report.html');
    writeFileSync(history, generateBranchBankHistory(events));
    const { status, stderr, seconds, megabytes } = measureCommand(['report', history, '-o', page]);
    if (status !== 0) throw new Error(`touchstone report failed\n${stderr}`);
    const size = (statSync(page).size / 2 ** 20).toFixed(0);
    console.log(
      `  check ${events} events and write the page   ${seconds.toFixed(1)} CPU s, ${megabytes.toFixed(0)} MB; the page has ${size} MB`,
    );
    const browser = await launchBrowser();
    try {
      for (let round = 0; round < ROUNDS; round++) {
        const { wall, cpu } = await measureOpening(browser, page);
        console.log(`  open it and select an event   ${wall.toFixed(1)} s, ${cpu.toFixed(1)} CPU s (target: 3 s)`);
      }
    } finally {
      await browser.close();
    }
  });
}

/** Opens a link to an event, which costs as much as opening on a violation. CPU time is that of all browser processes. */
async function measureOpening(browser: Browser, file: string): Promise<{ wall: number; cpu: number }> {
  const session = await browser.newBrowserCDPSession();
  const readCpuSeconds = async () =>
    new Map((await session.send('SystemInfo.getProcessInfo')).processInfo.map(({ id, cpuTime }) => [id, cpuTime]));
  const tab = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  const before = await readCpuSeconds();
  const start = performance.now();
  await tab.goto(`${pathToFileURL(file).href}#e1000`);
  await tab.waitForSelector('body[data-ready]', { state: 'attached' });
  await tab.evaluate('new Promise(requestAnimationFrame)');
  const wall = (performance.now() - start) / 1000;
  const cpu = [...(await readCpuSeconds())].reduce((sum, [id, seconds]) => sum + seconds - (before.get(id) ?? 0), 0);
  await tab.close();
  return { wall, cpu };
}
