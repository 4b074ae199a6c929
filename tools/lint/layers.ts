import { posix } from 'node:path';

/** The folders of the properties. Each folder in `more` is one too. */
const PROPERTIES = [
  'checkers/causal-order',
  'checkers/read-your-writes',
  'checkers/snapshot-consistency',
  'checkers/mutual-exclusion',
  'checkers/serializability',
  'checkers/money-conservation',
  'checkers/more',
];

/**
 * The order of all product code, lowest first. A file imports only from its own layer and from earlier ones, even if it
 * needs only a type. Tests may import anything. The other tables in this file forbid more, and never allow more.
 */
export const LAYERS: readonly string[] = [
  'src/support',
  'specs',
  'src/history',
  'checkers/base',
  'checkers/evidence/events',
  'checkers/evidence/members',
  'checkers/evidence/calls',
  'checkers/evidence/faults',
  'checkers/evidence/availability',
  'checkers/evidence/replicas',
  'checkers/evidence/bank',
  'checkers/evidence/protocols',
  'checkers/evidence/workloads',
  'checkers/evidence/stores',
  'checkers/evidence/versions',
  'checkers/evidence/exercise',
  'checkers/engines/sums',
  'checkers/engines/paxos',
  'checkers/engines/order',
  'checkers/engines/models',
  'checkers/engines/registers',
  'checkers/engines/queues',
  'checkers/engines/transactions',
  'checkers/engines/stores',
  'checkers/engines/versions',
  'checkers/engines/bank',
  'checkers/diagnosis',
  ...PROPERTIES,
  'checkers/registry.ts',
  'checkers/verdict',
  'src/nats',
  'src/hosts',
  'src/system',
  'src/banks',
  'src/scenario',
  'src/run',
  'src/report',
  'src/app',
  'src/conform',
  'src/api',
  'src/cli',
  'src/feature.ts',
  'src/features',
  'links',
];

/** The only upward imports: two entry points load the features. */
export const ENTRY_POINTS: Readonly<Record<string, string>> = {
  'src/api/exports.ts': 'src/features/exports.ts',
  'src/run/child.ts': 'src/features/index.ts',
};

const BASE = ['src/support', 'specs', 'src/history'];

/** Folders that may import only these of the earlier layers. The longest matching path decides. */
export const RESTRICTED_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  'src/hosts/node-api': BASE,
  'src/system': [...BASE, 'checkers', 'src/hosts/node-api'],
  'src/banks': [...BASE, 'checkers', 'src/hosts/node-api', 'src/system'],
  'src/banks/common/paxos': ['src/hosts/node-api'],
  'src/report': [...BASE, 'checkers'],
  // The verifier must not share code with the checkers, or one bug could affect both.
  'src/features/logs/verify': BASE,
  links: ['src/support', 'src/history/event.ts', 'src/history/json', 'src/hosts', 'src/features/simulators'],
};

/** Below the library and the command line, the core knows the banks only through this file. */
export const BANK_CATALOG = 'src/banks/registry.ts';

/** A feature imports only those of earlier rows. */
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

/** Returns the position of a file's layer in LAYERS, or -1. */
const layerOf = (path: string) => LAYERS.findIndex((layer) => isWithin(path, layer));

/** Returns the folder of the property to which a file belongs. */
function propertyOf(path: string): string | undefined {
  return /^checkers\/more\/[^/]+/.exec(path)?.[0] ?? PROPERTIES.find((folder) => isWithin(path, folder));
}

function bypassesBankCatalog(path: string, target: string): boolean {
  const isBetween = layerOf(path) > layerOf('src/banks') && layerOf(path) < layerOf('src/api');
  return isBetween && isWithin(target, 'src/banks') && target !== BANK_CATALOG;
}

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
  if (ENTRY_POINTS[path] === target) return undefined;
  return (
    whyBetweenProperties(path, target) ??
    whyUpward(path, target) ??
    whyRestricted(path, target) ??
    whyBetweenFeatures(path, target)
  );
}

function whyBetweenProperties(path: string, target: string): string | undefined {
  const [own, imported] = [path, target].map(propertyOf);
  if (own === undefined || imported === undefined || own === imported) return undefined;
  return 'no property imports another. Move the shared code to evidence, engines or diagnosis';
}

function whyUpward(path: string, target: string): string | undefined {
  const unlisted = [path, target].find((file) => layerOf(file) < 0);
  if (unlisted !== undefined) return `${unlisted} belongs to no row of LAYERS`;
  const [own, imported] = [path, target].map(layerOf);
  return imported > own ? `${LAYERS[imported]} comes after ${LAYERS[own]} in LAYERS` : undefined;
}

function whyRestricted(path: string, target: string): string | undefined {
  if (bypassesBankCatalog(path, target)) return `import ${BANK_CATALOG} instead`;
  const [folder] = Object.keys(RESTRICTED_FOLDERS)
    .filter((one) => isWithin(path, one))
    .sort((a, b) => b.length - a.length);
  if (folder === undefined) return undefined;
  const isAllowed = [folder, ...RESTRICTED_FOLDERS[folder]].some((one) => isWithin(target, one));
  return isAllowed ? undefined : `see ${folder} in RESTRICTED_FOLDERS`;
}

function whyBetweenFeatures(path: string, target: string): string | undefined {
  const [own, imported] = [path, target].map(featureOf);
  if (own === undefined || !isWithin(target, 'src/features')) return undefined;
  if (imported === undefined) return 'only entry points import the list of features';
  if (imported !== own && !listEarlierFeatures(own).includes(imported))
    return `${own} does not come after ${imported} in FEATURE_ORDER`;
  return importsLaterServicePart(path, target) ? 'it comes later in SERVICE_ORDER' : undefined;
}

/** Returns one message for each import of a product file that the layering forbids. */
export function forbiddenImports(path: string, source: string): string[] {
  const targets = new Set(importsOf(source).flatMap((module) => resolveImport(path, module) ?? []));
  return [...targets].flatMap((target) => {
    const reason = whyForbidden(path, target);
    return reason === undefined ? [] : [`${path} must not import ${target}: ${reason}`];
  });
}
