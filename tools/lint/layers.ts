import { posix } from 'node:path';

/** The core imports no feature, and a feature imports only those of earlier rows. */
export const FEATURE_ORDER: readonly (readonly string[])[] = [
  ['simulators', 'maelstrom', 'logs'],
  ['clusters'],
  ['courses'],
  ['search'],
  ['services'],
  ['shell', 'bench'],
  ['workers', 'selftest'],
];

/** Lists the features that this one may import. */
const listEarlierFeatures = (feature: string): string[] =>
  FEATURE_ORDER.slice(
    0,
    FEATURE_ORDER.findIndex((row) => row.includes(feature)),
  ).flat();

/** Returns the feature to which a source or test file belongs. The links are the other half of the simulators. */
export function featureOf(path: string): string | undefined {
  return path.startsWith('links/') ? 'simulators' : /^(?:src|test)\/features\/([^/]+)\//.exec(path)?.[1];
}

/** The bundle loads the features for the other entry points. */
const IMPORT_ALL_FEATURES = ['src/api/exports.ts', 'src/run/child.ts'];

const BASE = ['src/support', 'src/history', 'specs'];
const SYSTEMS = [...BASE, 'checkers', 'src/hosts/node-api', 'src/run/clients', 'src/system'];
const RUNS = [...SYSTEMS, 'src/banks/registry.ts', 'src/scenario', 'src/run', 'src/hosts', 'src/nats'];
const APP = [...RUNS, 'src/report', 'src/app', 'src/conform'];

/** What the files in a folder may import besides that folder. The longest matching path decides. */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  'src/support': [],
  'src/history': BASE,
  checkers: BASE,
  'src/hosts/node-api': BASE,
  'src/banks': SYSTEMS,
  'src/banks/common/paxos': ['src/hosts/node-api'],
  'src/scenario': RUNS,
  'src/run': RUNS,
  'src/hosts': RUNS,
  'src/nats': RUNS,
  'src/report': [...BASE, 'checkers'],
  'src/app': APP,
  'src/conform': APP,
  'src/api': [...APP, 'src/banks'],
  'src/cli': [...APP, 'src/banks'],
  'src/feature.ts': ['src', 'checkers'],
  'src/features': ['src', 'checkers', 'specs'],
  // The verifier must not share code with the checkers, or one bug could affect both.
  'src/features/logs/verify': BASE,
  links: ['src/support', 'src/history/event.ts', 'src/history/json', 'src/hosts', 'src/features/simulators'],
};

/** The parts of the service path. Each may import only the earlier ones. */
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
].map((part) => `src/features/services/${part}`);

const isWithin = (path: string, parent: string) => path === parent || path.startsWith(`${parent}/`);

function importsLaterServicePart(path: string, target: string): boolean {
  const rankOf = (file: string) => SERVICE_ORDER.findIndex((part) => isWithin(file, part));
  return rankOf(path) >= 0 && rankOf(target) > rankOf(path);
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

/** Returns why a product file may not import another one, or undefined if it may. */
function whyForbidden(path: string, target: string): string | undefined {
  const [own, imported] = [path, target].map(featureOf);
  if (imported !== undefined && imported !== own) {
    if (own === undefined) return isWithin(path, 'src/features') ? undefined : 'the core imports no feature';
    if (!listEarlierFeatures(own).includes(imported)) return `${own} does not come after ${imported} in FEATURE_ORDER`;
  }
  if (imported === undefined && isWithin(target, 'src/features'))
    return IMPORT_ALL_FEATURES.includes(path) ? undefined : 'only entry points import the list of features';
  if (importsLaterServicePart(path, target)) return 'it comes later in SERVICE_ORDER';
  const [layer] = Object.keys(LAYERS)
    .filter((folder) => isWithin(path, folder))
    .sort((a, b) => b.length - a.length);
  if (layer === undefined) return 'the file belongs to no row of LAYERS';
  return [layer, ...LAYERS[layer]].some((folder) => isWithin(target, folder)) ? undefined : `see ${layer} in LAYERS`;
}

/** Returns one message for each import of a product file that the layering forbids. */
export function forbiddenImports(path: string, source: string): string[] {
  const targets = new Set(importsOf(source).flatMap((module) => resolveImport(path, module) ?? []));
  return [...targets].flatMap((target) => {
    const reason = whyForbidden(path, target);
    return reason === undefined ? [] : [`${path} must not import ${target}: ${reason}`];
  });
}
