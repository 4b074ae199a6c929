import { join } from 'node:path';
import { build } from 'esbuild';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Bundles the timeline script that is embedded in every HTML report. */
await build({
  absWorkingDir: PACKAGE_ROOT,
  entryPoints: ['src/report/html/timeline/main.ts'],
  outfile: join('dist', 'timeline.js'),
  bundle: true,
  minify: true,
  platform: 'browser',
  format: 'esm',
  target: ['chrome123', 'firefox120', 'safari17.5'],
  charset: 'ascii',
  logLevel: 'warning',
});
