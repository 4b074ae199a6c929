import { posix } from 'node:path';

const BASE = ['src/support', 'src/history'];
const NODE_API = [...BASE, 'src/runtime/node-api', 'src/runtime/members/api'];
const SYSTEM_API = [...NODE_API, 'src/runtime/clients', 'src/systems/api', 'checkers'];
const SYSTEMS = [...SYSTEM_API, 'src/systems'];
const CATALOG = [...SYSTEMS, 'src/engine/catalog/registry.ts'];
const HOSTS = [...NODE_API, 'src/runtime/network', 'src/runtime/nats', 'src/runtime/clients', 'src/runtime/hosts'];
const RUNS = [
  ...CATALOG,
  ...HOSTS,
  'src/history/io',
  'src/runtime/faults',
  'src/runtime/members',
  'src/runtime/outside',
  'src/runtime/program',
  'src/engine/scenario',
  'src/engine/run',
  'src/engine/service',
];
const SEARCH = [...RUNS, 'src/engine/explore', 'src/engine/service/observe'];
const APP = [...SEARCH, 'src/history/import', 'src/report', 'src/engine/service/suite', 'src/app'];
const PRODUCT = [...APP, 'src/verify', 'src/engine/selftest'];

/**
 * The layers of the product, each with the other layers that it may import. A file belongs to the layer with the
 * longest matching path.
 */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  'src/support': [],
  'src/history': ['src/support'],
  'src/history/io': BASE,
  'src/history/import': [...BASE, 'src/history/io'],
  // The verifier must not share code with the checkers, or one bug could affect both.
  'src/verify': ['src/history'],
  checkers: [...BASE, 'specs'],
  'src/runtime/node-api': BASE,
  'src/runtime/members/api': [...BASE, 'src/runtime/node-api'],
  'src/banks/common/paxos': ['src/runtime/node-api'],
  'src/runtime/clients': NODE_API,
  'src/systems/api': SYSTEM_API,
  'src/systems': [...SYSTEM_API, 'specs'],
  'src/banks': [...SYSTEMS, 'src/banks/common/paxos', 'specs'],
  // Below the command line and the library, only this file may import a bank. The rest asks a `System` for its fields.
  'src/engine/catalog/registry.ts': [...SYSTEMS, 'src/banks'],
  'src/runtime/faults': NODE_API,
  'src/runtime/network': [...NODE_API, 'src/runtime/faults'],
  'src/runtime/nats': [...BASE, 'src/runtime/network'],
  'src/runtime/hosts': HOSTS,
  'src/engine/scenario': [...CATALOG, 'src/runtime/faults', 'specs'],
  'src/runtime/members': [...HOSTS, 'src/runtime/faults', 'checkers'],
  'src/runtime/outside': [...HOSTS, 'src/runtime/faults', 'src/runtime/members'],
  'src/runtime/program': [...HOSTS, 'src/runtime/members'],
  'src/engine/run': [...RUNS, 'src/history/import'],
  // A run performs the trials of its scenario, and shared members are a run, so these two import each other.
  'src/engine/service': RUNS,
  'src/engine/service/observe': SEARCH,
  'src/engine/service/suite': SEARCH,
  'src/engine/explore': SEARCH,
  'src/engine/selftest': RUNS,
  'src/report': [...BASE, 'checkers'],
  'src/app': APP,
  'src/api': [...PRODUCT, 'src/banks'],
  'src/app/distributed': PRODUCT,
  'src/cli': [...PRODUCT, 'src/app/distributed', 'src/banks'],
  links: ['src/support', 'src/runtime/node-api', 'src/runtime/hosts'],
  specs: [],
};

/** The parts of the service path. In addition to the rules of its layer, each may import only the earlier ones. */
export const SERVICE_ORDER = [
  'waits.ts',
  'model',
  'plan',
  'perform/trial',
  'perform/controls',
  'perform/rounds',
  'perform/sessions',
  'observe',
  'suite',
].map((part) => `src/engine/service/${part}`);

const isWithin = (path: string, parent: string) => path === parent || path.startsWith(`${parent}/`);

function importsLaterServicePart(path: string, target: string): boolean {
  const rankOf = (file: string) => SERVICE_ORDER.findIndex((part) => isWithin(file, part));
  return isWithin(path, 'src/engine/service') && rankOf(target) > rankOf(path);
}

function layerOf(path: string): string | undefined {
  return Object.keys(LAYERS)
    .filter((layer) => isWithin(path, layer))
    .sort((a, b) => b.length - a.length)[0];
}

/** Returns the module specifiers that a source imports, including type-only and dynamic imports. */
export function importsOf(source: string): string[] {
  const pattern =
    /^\s*(?:import|export)\b[^'"`;]*?\bfrom\s*['"]([^'"]+)['"]|^\s*import\s*['"]([^'"]+)['"]|\bimport\(\s*['"]([^'"]+)['"]\s*\)/gm;
  return [...source.matchAll(pattern)].map((match) => (match[1] ?? match[2] ?? match[3])!);
}

/** Returns the repository path of a relative import, or undefined for a package. */
export function resolveImport(from: string, module: string): string | undefined {
  if (!module.startsWith('.')) return undefined;
  return posix.join(posix.dirname(from), module).replace(/\.js$/, '.ts');
}

/** Returns one message for each import of a product file that the layering forbids. */
export function forbiddenImports(path: string, source: string): string[] {
  const layer = layerOf(path);
  if (layer === undefined) return [`${path} belongs to no layer: add it to LAYERS in tools/lint/layers.ts`];
  const allowed = [layer, ...LAYERS[layer]!];
  return importsOf(source)
    .flatMap((module) => resolveImport(path, module) ?? [])
    .filter((target) => !allowed.includes(layerOf(target) ?? '') || importsLaterServicePart(path, target))
    .map((target) => `${path} (layer ${layer}) must not import ${target}`);
}
