import { build } from 'esbuild';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Bundles the Node.js and WASI links. Each entry is one file, because the Node.js link recognizes its own stack frames by their URL. */
await build({
  absWorkingDir: PACKAGE_ROOT,
  entryPoints: [
    'links/node/preload.ts',
    'links/node/host.ts',
    'links/node/adapter/main.ts',
    'links/wasi/main.ts',
    'links/wasi/go/builder.ts',
  ],
  outbase: 'links',
  outdir: 'dist/links',
  outExtension: { '.js': '.mjs' },
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node20',
  logLevel: 'warning',
});
