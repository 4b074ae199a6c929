import { build } from 'esbuild';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Bundles the Node.js link. Each entry must be one file, because it recognizes its own stack frames by their URL. */
await build({
  absWorkingDir: PACKAGE_ROOT,
  entryPoints: ['links/node/preload.ts', 'links/node/host.ts'],
  outdir: 'dist/links/node',
  outExtension: { '.js': '.mjs' },
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20',
  logLevel: 'warning',
});
