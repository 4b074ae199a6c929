import '../../src/features/index.js';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { parseCodeBlocks } from '../../test/support/docs/code-blocks.js';
import { launchBrowser } from '../../test/support/report/browser.js';
import { readRepositoryFile } from '../lint/source-files.js';

/** This script takes the README's screenshot of a report's first screen. */
const folder = mkdtempSync(join(tmpdir(), 'touchstone-picture-'));
const VIEWPORT = { width: 1360, height: 800 };
const page = join(folder, 'report.html');
const scenario = parseCodeBlocks(readRepositoryFile('README.md')).find(({ info }) => info === 'yaml')!;
writeFileSync(join(folder, 'my-scenario.yaml'), scenario.text);
const words = ['run', 'my-scenario.yaml', '--sim', '--mutant', 'queue-ignored', '--html', page];
spawnSync(process.execPath, [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), ...words], { cwd: folder, stdio: 'ignore' });

const browser = await launchBrowser();
const view = await browser.newPage({ viewport: VIEWPORT, colorScheme: 'light' });
await view.goto(`file://${page}`);
await view.waitForSelector('body[data-ready]');
await view.screenshot({ path: join(PACKAGE_ROOT, 'docs', 'report.png') });
await browser.close();
rmSync(folder, { recursive: true });
