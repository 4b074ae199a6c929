import { posix } from 'node:path';

/** One room of the house, and the rooms its files may import from besides its own. DESIGN 2 as data. */
export interface Layer {
  name: string;
  /** Which files are in it; the first room that matches counts. */
  files: RegExp;
  mayImport: readonly string[];
}

export const LAYERS: readonly Layer[] = [
  { name: 'house rules', files: /^src\/house-rules\//, mayImport: ['package root', 'scenario'] },
  { name: 'package root', files: /^src\/package-root\.ts$/, mayImport: [] },
  {
    name: 'small tools',
    files: /^src\/(nearest|joined|ddmin|plain-text|not-text|fits|ranges|subset-sum)\.ts$/,
    mayImport: [],
  },
  { name: 'history', files: /^src\/history\/(?!files\/|foreign\/)/, mayImport: [] },
  { name: 'history files', files: /^src\/history\/files\//, mayImport: ['history', 'small tools', 'package root'] },
  {
    name: 'foreign logs',
    files: /^src\/history\/foreign\//,
    mayImport: ['history', 'history files', 'small tools', 'package root'],
  },
  { name: 'verify', files: /^src\/verify\//, mayImport: ['history'] },
  { name: 'checkers', files: /^checkers\//, mayImport: ['history', 'small tools', 'specs'] },
  { name: 'node', files: /^src\/node\//, mayImport: ['history'] },
  { name: 'replicated', files: /^src\/replicated\//, mayImport: ['node'] },
  { name: 'faults', files: /^src\/faults\//, mayImport: ['history', 'node'] },
  { name: 'relay', files: /^src\/relay\//, mayImport: ['history', 'node', 'faults'] },
  { name: 'workload', files: /^src\/workload\//, mayImport: ['history', 'node'] },
  {
    name: 'systems',
    files: /^src\/systems\//,
    mayImport: ['history', 'small tools', 'node', 'replicated', 'workload', 'package root', 'specs'],
  },
  { name: 'build', files: /^src\/build\//, mayImport: ['systems', 'package root'] },
  { name: 'wire', files: /^src\/wire\//, mayImport: ['history', 'relay', 'package root'] },
  {
    name: 'child process',
    files: /^src\/hosts\/nats\/child\.ts$/,
    mayImport: ['history', 'node', 'relay', 'wire', 'workload', 'hosts', 'systems', 'package root'],
  },
  {
    name: 'hosts',
    files: /^src\/hosts\//,
    mayImport: ['history', 'node', 'relay', 'wire', 'workload', 'package root'],
  },
  {
    name: 'scenario',
    files: /^src\/scenario\//,
    mayImport: ['history', 'node', 'faults', 'workload', 'systems', 'small tools', 'package root', 'specs'],
  },
  {
    name: 'run',
    files: /^src\/run\//,
    mayImport: [
      'history',
      'history files',
      'node',
      'faults',
      'relay',
      'workload',
      'systems',
      'wire',
      'hosts',
      'scenario',
      'checkers',
      'package root',
    ],
  },
  {
    name: 'explore',
    files: /^src\/explore\//,
    mayImport: [
      'history',
      'small tools',
      'history files',
      'node',
      'faults',
      'workload',
      'systems',
      'hosts',
      'scenario',
      'run',
      'checkers',
      'package root',
    ],
  },
  {
    name: 'selftest',
    files: /^src\/selftest\//,
    mayImport: ['history', 'history files', 'node', 'systems', 'scenario', 'run', 'checkers', 'package root'],
  },
  { name: 'report', files: /^src\/report\//, mayImport: ['history', 'checkers'] },
  {
    name: 'requests',
    files: /^src\/requests\//,
    mayImport: [
      'history',
      'history files',
      'faults',
      'small tools',
      'package root',
      'checkers',
      'systems',
      'scenario',
      'wire',
      'hosts',
      'run',
      'report',
    ],
  },
  { name: 'library', files: /^src\/library\//, mayImport: ['*'] },
  { name: 'cli', files: /^src\/cli\//, mayImport: ['*'] },
  { name: 'bench', files: /^bench\//, mayImport: ['*'] },
  { name: 'specs', files: /^specs\//, mayImport: ['*'] },
];

export function layerOf(path: string): Layer | undefined {
  return LAYERS.find((layer) => layer.files.test(path));
}

/** What a source imports, type-only and dynamic imports included: modules as written. */
export function importsOf(source: string): string[] {
  const pattern =
    /^\s*(?:import|export)\b[^'"`;]*?\bfrom\s*['"]([^'"]+)['"]|^\s*import\s*['"]([^'"]+)['"]|\bimport\(\s*['"]([^'"]+)['"]\s*\)/gm;
  return [...source.matchAll(pattern)].map((match) => (match[1] ?? match[2] ?? match[3])!);
}

/** The file of the repository that a relative import means; undefined for packages. */
export function resolveImport(from: string, module: string): string | undefined {
  if (!module.startsWith('.')) return undefined;
  return posix.join(posix.dirname(from), module).replace(/\.js$/, '.ts');
}

/** Every import of a file that its room may not make, in words. */
export function forbiddenImports(path: string, source: string): string[] {
  const layer = layerOf(path);
  if (layer === undefined) return [`${path} is in no room: add it to ROOMS`];
  const wrong: string[] = [];
  for (const module of importsOf(source)) {
    const target = resolveImport(path, module);
    if (target === undefined) continue;
    const other = layerOf(target);
    if (other === undefined) wrong.push(`${path} imports ${target}, which is in no room`);
    else if (other !== layer && !layer.mayImport.includes(other.name) && !layer.mayImport.includes('*'))
      wrong.push(`${path} (${layer.name}) imports ${target} (${other.name})`);
  }
  return wrong;
}
