import { pathToFileURL } from 'node:url';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { bundleLinks, bundleTimeline, compileModules } from './bundle.js';
import { emitDeclarations } from './declarations.js';
import { bundleProduct } from './product.js';
import { updateDist } from './update-dist.js';

/** This script is `npm run build`. It checks no types: `npm run typecheck` does. */

/** The steps that import the product run from the output of `compileModules`, so that a skipped build need not compile it. */
const importStep = (name: string) => import(pathToFileURL(compiledEntry(`tools/build/${name}.ts`)).href);

await updateDist(PACKAGE_ROOT, [
  compileModules,
  bundleProduct,
  bundleLinks,
  bundleTimeline,
  emitDeclarations,
  async () => (await importStep('mutants')).bundleMutants(),
  async () => (await importStep('shipped-marks')).listShippedMarks(),
  async () => (await importStep('shipped-scenarios')).listShippedScenarios(),
]).catch((error: Error) => {
  // esbuild has printed its own errors.
  if (!('errors' in error)) console.error(error);
  process.exitCode = 1;
});
