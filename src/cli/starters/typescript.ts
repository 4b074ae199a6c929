import { join } from 'node:path';
import { UsageError } from '../../app/usage-error.js';
import { quoteShellWord } from '../../report/escape.js';
import { OLDEST_NODE_RELEASE } from '../../support/package-root.js';
import { type ExampleNode, formatNodeFlags } from './example-node.js';
import { examplesOf } from './node-examples.js';
import { packPackage } from './pack-package.js';
import { readExample, readIfPresent, TARBALL_PATH } from './starter.js';

/** An .mts file is an ES module whatever package.json says, and is imported by the name of its .mjs file. */
const COMMAND = 'node --import tsx node.mts';

const TOOLS = ['@types/node', 'tsx', 'typescript'];

interface Manifest {
  scripts?: Record<string, string>;
  dependencies?: Record<string, string>;
  devDependencies?: Record<string, string>;
}

/** Returns a project with the system's node on `touchstone/node`. The JavaScript starter supplies its scenario and its flags. */
export function toTypeScript(javaScript: ExampleNode, system: string, folder: string): ExampleNode {
  const node = { ...javaScript, command: COMMAND };
  const existing = readManifest(join(folder, 'package.json'));
  const packages = listMissingPackages(existing);
  const test = `tsc && touchstone conform ${system}${formatNodeFlags(node)} --sim`;
  const engines = { node: `>=${OLDEST_NODE_RELEASE}` };
  const manifest = { private: true, type: 'module', engines, scripts: { test }, devDependencies: packages };
  return {
    ...node,
    files: {
      ...examplesOf(system).readTypeScript(system),
      'package.json': formatJson(manifest),
      'tsconfig.json': formatJson({
        compilerOptions: { target: 'es2025', module: 'nodenext', types: ['node'], noEmit: true, strict: true },
      }),
      '.gitignore': 'node_modules/\nruns/\n',
      ...('touchstone' in packages && { [TARBALL_PATH]: packPackage() }),
    },
    prepare: ['npx tsc'],
    firstSteps: existing === undefined ? ['npm install', 'npm test'] : listStepsToExtend(existing, packages, test),
  };
}

const formatJson = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;

function readManifest(file: string): Manifest | undefined {
  const text = readIfPresent(file);
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch (error) {
    throw new UsageError(`${file} is not valid JSON: ${(error as Error).message}`);
  }
}

/** Returns the versions of the packages that the node needs and the project lacks. */
function listMissingPackages(existing: Manifest | undefined): Record<string, string> {
  const { devDependencies: versions } = JSON.parse(readExample('templates/own-system/package.json'));
  const needed = [...TOOLS.map((name) => [name, versions[name]]), ['touchstone', `file:${TARBALL_PATH}`]];
  const present = { ...existing?.dependencies, ...existing?.devDependencies };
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
