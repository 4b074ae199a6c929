import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { launchBrowser } from '../../test/support/report/browser.js';

/** This script takes the README's screenshot of a report's first screen. */
const folder = mkdtempSync(join(tmpdir(), 'touchstone-picture-'));
const VIEWPORT = { width: 1360, height: 800 };
const page = join(folder, 'report.html');
const scenario = 'scenarios/paxos-bank/mutant-answered-before-agreed.yaml';
const words = ['dist/src/cli/main.js', 'run', scenario, '--sim', '--out', join(folder, 'runs'), '--html', page];
spawnSync(process.execPath, words, { cwd: PACKAGE_ROOT, stdio: 'ignore' });

const browser = await launchBrowser();
const view = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light' });
await view.goto(`file://${page}`);
await view.waitForSelector('body[data-ready]');
mkdirSync(join(PACKAGE_ROOT, 'docs'), { recursive: true });
await view.screenshot({ path: join(PACKAGE_ROOT, 'docs', 'report.png') });
await browser.close();
rmSync(folder, { recursive: true });
