/** The package.json of a project that `init` writes or extends. */

import { isAbsolute, join, normalize } from 'node:path';
import { UsageError } from '../../app/usage-error.js';
import { quoteShellWord } from '../../report/escape.js';
import { OLDEST_NODE_RELEASE } from '../../support/package-root.js';
import { packPackage } from './pack-package.js';
import { readExample, readIfPresent, type Starter, TARBALL_PATH } from './starter.js';

interface Manifest {
  type?: string;
  scripts?: Record<string, string>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
}

/** The packages that a node in TypeScript needs. */
export const NODE_TOOLS = ['@types/node', 'typescript'];

const formatJson = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;

/** Without `include`, the compiler takes every file in the project. */
export function formatTsconfig(include?: readonly string[]): string {
  // Node.js only strips the types, so the compiler must reject what needs more than that.
  const forNode = { allowImportingTsExtensions: true, erasableSyntaxOnly: true, verbatimModuleSyntax: true };
  const compilerOptions = {
    target: 'es2025',
    module: 'nodenext',
    types: ['node'],
    noEmit: true,
    strict: true,
    ...forNode,
  };
  return formatJson({ compilerOptions, include });
}

/** Gives a project Touchstone, `tools` and a test script. The first of `steps` installs the packages. Throws UsageError. */
export function planManifest(
  folder: string,
  tools: readonly string[],
  test: string,
): Pick<Starter, 'files' | 'notes'> & { steps: string[] } {
  const existing = readManifest(join(folder, 'package.json'));
  const present = { ...existing?.dependencies, ...existing?.devDependencies };
  const packages = listMissingPackages(tools, present);
  const engines = { node: `>=${OLDEST_NODE_RELEASE}` };
  const manifest = { private: true, type: 'module', engines, scripts: { test }, devDependencies: packages };
  const outside = Object.keys(present).filter((name) => isOutsideFolder(present[name]));
  return {
    files: {
      'package.json': formatJson(manifest),
      '.gitignore': 'node_modules/\nruns/\n',
      ...('touchstone' in packages && { [TARBALL_PATH]: packPackage() }),
    },
    steps: existing === undefined ? ['npm install', 'npm test'] : listStepsToExtend(existing, packages, test),
    notes: outside.map(
      (name) =>
        `package.json installs ${name} from outside this folder. For CI, put its tarball into vendor/ and install that.`,
    ),
  };
}

/** Returns undefined if there is no such file. Throws UsageError. */
export function readManifest(file: string): Manifest | undefined {
  const text = readIfPresent(file);
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${file} is not valid JSON: ${(error as Error).message}`);
  }
}

function isOutsideFolder(version: string): boolean {
  const [, path] = /^file:(.*)/.exec(version) ?? [];
  return path !== undefined && (isAbsolute(path) || normalize(path).startsWith('../'));
}

/** Returns the versions of the packages that the node needs and the project lacks. */
function listMissingPackages(tools: readonly string[], present: object): Record<string, string> {
  const { devDependencies: versions } = JSON.parse(readExample('templates/own-system/package.json'));
  const needed = [...tools.map((name) => [name, versions[name]]), ['touchstone', `file:${TARBALL_PATH}`]];
  return Object.fromEntries(needed.filter(([name]) => !(name in present)).sort());
}

/** An existing package.json is kept. Its own test script is too, unless `npm init` wrote it. */
function listStepsToExtend({ scripts }: Manifest, packages: Record<string, string>, test: string): string[] {
  const specifiers = Object.entries(packages).map((entry) => entry.join('@'));
  const install =
    specifiers.length === 0 ? 'npm install' : `npm install --save-dev --save-exact ${specifiers.join(' ')}`;
  const hasTests = scripts?.test !== undefined && !scripts.test.includes('no test specified');
  return hasTests
    ? [install, 'npx tsc']
    : [install, `npm pkg set ${quoteShellWord(`scripts.test=${test}`)}`, 'npm test'];
}
