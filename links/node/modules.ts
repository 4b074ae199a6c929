/**
 * Loads the program's ES modules and CommonJS modules anew for each incarnation, which Node.js's own loader cannot do.
 * Only built-in modules and the NATS client are shared between incarnations.
 */
import Module from 'node:module';
import { basename, dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import vm from 'node:vm';
import { OLDEST_NODE_RELEASE } from '../../src/support/package-root.js';
import { RUNNER_PACKAGE } from '../../src/support/typescript/runner-command.js';
import { isTypeScriptFile } from '../../src/support/typescript/user-modules.js';
import { perIncarnation, refuse } from './incarnation.js';
import { findSyntaxErrorLine, type SplitModule, splitModule } from './module-body.js';
import { createNatsStandIn, NATS_PACKAGE } from './nats-client.js';
import { preservingRandomness } from './randomness.js';
import { nodeError, realm, realRequire, replaceProperties, type Untyped } from './real.js';
import { refuseMethods, restrictBuiltin } from './refusals.js';
import { protectNamespace, protectObject } from './shared-state.js';
import {
  COMMONJS_PARAMETERS,
  importResolverOf,
  locateImport,
  memoize,
  nativeRequireOf,
  readCommonJs,
  readModuleSource,
  requireResolverOf,
} from './sources.js';
import { refuseMissingMembers } from './stand-in.js';
import { adoptRunner, listRunnerPreloads, runnerName } from './typescript.js';

const registry = perIncarnation(() => ({
  entryPoint: '',
  /** This is `require.cache`. */
  commonJs: Object.create(null) as Record<string, Untyped>,
  esModules: new Map<string, vm.Module>(),
  /** The shared modules that the program has imported, with their exports. */
  shared: new Map<vm.SyntheticModule, Untyped>(),
  console,
  /** What require() has returned for each ES module. */
  required: new Map<string, unknown>(),
}));

const loadBuiltin = memoize((id) => {
  restrictBuiltin(id.slice('node:'.length));
  const exports = realRequire(id);
  protectNamespace(exports);
  return exports;
});

const loadNatsPackage = memoize((file) => {
  const standIn = createNatsStandIn(preservingRandomness(() => realRequire(file)));
  protectObject(standIn);
  // The package's ID generator seeds itself on first use, which must happen again in each incarnation.
  protectObject(standIn.nuid);
  return standIn;
});

/** Returns the exports that take the place of a package's, or undefined if it has no stand-in. */
let findStandIn = (specifier: string, id: string): Untyped =>
  NATS_PACKAGE.test(specifier) ? loadNatsPackage(id) : undefined;

export function replaceStandIns(find: typeof findStandIn): void {
  findStandIn = find;
}

const REFUSED_MODULES = new Map([
  ['node:domain', 'captures uncaught exceptions'],
  ['node:ffi', 'calls native code'],
  ['node:quic', 'opens UDP sockets'],
  ['node:repl', 'reads a terminal'],
  ['node:sqlite', 'writes files from native code'],
  ['node:test', 'has real timers'],
  ['node:trace_events', 'writes files from native code'],
  ['node:vfs', 'has real clocks and timers'],
  ['node:wasi', 'has real clocks and files'],
]);

/** Returns the exports of a module that all incarnations share, or undefined for any other module. */
function loadShared(specifier: string, id: string, parent: string): Untyped {
  if (REFUSED_MODULES.has(id)) refuse(`uses ${id}, which ${REFUSED_MODULES.get(id)},`, locateImport(specifier, parent));
  if (id === 'node:console') return registry().console;
  return id.startsWith('node:') ? loadBuiltin(id) : findStandIn(specifier, id);
}

function compileInFile(source: string, parameters: string[], file: string, lineOffset = 0) {
  return vm.compileFunction(source, parameters, {
    filename: file,
    lineOffset,
    importModuleDynamically: createImporter(file),
  } as vm.CompileFunctionOptions);
}

// CommonJS

/** All incarnations call the same compiled function, so they also share its optimized code. */
const compileCommonJs = memoize((file) => compileInFile(readCommonJs(file), COMMONJS_PARAMETERS, file));

/** The link calls no hook for a type of file. */
const EXTENSIONS = new Proxy({}, { set: () => refuse('registers a module loader') });

const COMMONJS_MODULE = { isPreloading: false };
refuseMissingMembers(COMMONJS_MODULE, Module.prototype, 'a CommonJS module');

function createRequire(file: string): NodeJS.Require {
  function require(specifier: string) {
    const id = requireResolverOf(file)(specifier);
    return loadShared(specifier, id, file) ?? loadCommonJs(id, registry().commonJs[file]);
  }
  const { commonJs: cache, entryPoint } = registry();
  return Object.assign(require, {
    resolve: nativeRequireOf(file).resolve,
    cache,
    main: cache[entryPoint],
    extensions: EXTENSIONS as Untyped,
  });
}

function loadCommonJs(file: string, parent?: object): Untyped {
  const { commonJs: cache, entryPoint } = registry();
  if (file in cache) return cache[file].exports;
  const { format, text } = readModuleSource(file);
  if (format === 'module' && runnerName() === undefined) return requireEsModule(file);
  const id = file === entryPoint ? '.' : file;
  const path = dirname(file);
  const module: Untyped = {
    __proto__: COMMONJS_MODULE,
    id,
    filename: file,
    path,
    exports: {},
    loaded: false,
    parent,
    children: [],
    paths: [],
  };
  cache[file] = module;
  try {
    module.require = createRequire(file);
    if (format === 'json') module.exports = JSON.parse(text);
    else compileCommonJs(file).call(module.exports, module.exports, module.require, module, file, path);
  } catch (error) {
    delete cache[file];
    throw error;
  }
  module.loaded = true;
  return module.exports;
}

/** Returns the named exports that Node.js would find in a CommonJS module without running it. */
const exportNamesOf: (file: string, importers: string[]) => string[] = memoize((file, importers) => {
  const { format, text } = readModuleSource(file);
  if (format === 'json' && runnerName() === 'tsx') return Object.keys(JSON.parse(text) ?? {});
  if (format !== 'commonjs' || importers.includes(file)) return [];
  const { exports, reexports } = realRequire('cjs-module-lexer').parse(text);
  const inherited = reexports.flatMap((specifier: string) => {
    try {
      const id = requireResolverOf(file)(specifier);
      return id.startsWith('node:') ? [] : exportNamesOf(id, [...importers, file]);
    } catch {
      return [];
    }
  });
  return [...exports, ...inherited];
});

// ES modules

/** Presents CommonJS-style exports as an ES module. */
function wrapExports(identifier: string, names: string[], load: (module: vm.SyntheticModule) => Untyped) {
  const module: vm.SyntheticModule = new vm.SyntheticModule(
    [...new Set([...names, 'default'])],
    () => copyExports(module, load(module)),
    { identifier },
  );
  return module;
}

function copyExports(module: vm.SyntheticModule, exports: Untyped): void {
  for (const name of Reflect.ownKeys(module.namespace))
    if (typeof name === 'string') module.setExport(name, name === 'default' ? exports : exports?.[name]);
}

const createWrapper = (id: string, exports: object) =>
  wrapExports(id, Object.keys(exports), (module) => registry().shared.get(module));
const wrapShared = memoize(createWrapper);
/** Exports such as `process.stdin` differ between incarnations that exist at the same time. */
const OWN_EXPORTS = ['node:process', 'node:console'];
const wrapOwn = perIncarnation(() => memoize(createWrapper));

/** A wrapper may outlive an incarnation that changed its exports, so each incarnation copies them again. */
function importShared(id: string, exports: object): vm.Module {
  const module = (OWN_EXPORTS.includes(id) ? wrapOwn() : wrapShared)(id, exports);
  const { shared } = registry();
  if (!shared.has(module) && module.status === 'evaluated') copyExports(module, exports);
  shared.set(module, exports);
  return module;
}

/** Returns the parts of an ES module whose exports, and those of its dependencies, are final once it has run. */
const splitOf: (file: string, importers: string[]) => SplitModule | undefined = memoize((file, importers) => {
  const split = importers.includes(file) ? undefined : splitModule(readModuleSource(file).text);
  const isFinal = (specifier: string) => {
    const id = importResolverOf(file)(specifier);
    if (id.startsWith('node:') || NATS_PACKAGE.test(specifier)) return true;
    return readModuleSource(id).format !== 'module' || splitOf(id, [...importers, file]) !== undefined;
  };
  return split?.dependencies.every(isFinal) ? split : undefined;
});

const compileBody = memoize((file, { body, parameters }: SplitModule) => compileInFile(body, parameters, file, -1));

let headerCount = 0;

function createEsModule(file: string): vm.Module {
  const { format, text } = readModuleSource(file);
  if (format !== 'module') return wrapExports(file, exportNamesOf(file, []), () => loadCommonJs(file));
  // Only hosted runs take this shortcut, so comparing them with runs in processes also tests it.
  const split = realm.isHosted ? splitOf(file, []) : undefined;
  try {
    // V8 caches the instances of one text in a list that it searches linearly, so each header gets its own text.
    const header = split && `${split.header}\n// ${++headerCount}`;
    return new vm.SourceTextModule(header ?? text, {
      identifier: file,
      importModuleDynamically: createImporter(file) as Untyped,
      initializeImportMeta(meta: Untyped) {
        if (split === undefined) Object.assign(meta, describeModule(file));
        else meta.runBody = compileBody(file, split).bind(undefined, describeModule(file));
      },
    });
  } catch (error) {
    // Node.js does not reveal the position of a syntax error in an ES module.
    if (error instanceof SyntaxError) {
      const line = findSyntaxErrorLine(text);
      error.message += line === undefined ? ` in ${basename(file)}` : ` at ${basename(file)}:${line}`;
    }
    throw error;
  }
}

/** Returns the properties of `import.meta`. */
function describeModule(file: string): object {
  const url = pathToFileURL(file).href;
  const resolve = (specifier: string) => import.meta.resolve(specifier, url);
  return { url, filename: file, dirname: dirname(file), resolve, main: file === registry().entryPoint };
}

function findEsModule(specifier: string, parent: string): vm.Module {
  const id = importResolverOf(parent)(specifier);
  const shared = loadShared(specifier, id, parent);
  return shared === undefined ? esModuleOf(id) : importShared(id, shared);
}

function esModuleOf(file: string): vm.Module {
  const { esModules } = registry();
  if (!esModules.has(file)) esModules.set(file, createEsModule(file));
  return esModules.get(file)!;
}

/** Only a SourceTextModule can be unlinked. */
const isUnlinked = (module: vm.Module): module is vm.SourceTextModule => module.status === 'unlinked';

function linkModule(root: vm.Module): void {
  if (!isUnlinked(root)) return;
  const unlinked = new Set([root]);
  for (const module of unlinked) {
    const dependencies = module.moduleRequests.map((request) => {
      requirePlainImport(request, module.identifier);
      return findEsModule(request.specifier, module.identifier);
    });
    module.linkRequests(dependencies);
    for (const dependency of dependencies.filter(isUnlinked)) unlinked.add(dependency);
  }
  root.instantiate();
}

async function importModule(specifier: string, parent: string): Promise<vm.Module> {
  const module = findEsModule(specifier, parent);
  // The importer's own code runs to its end first.
  await undefined;
  linkModule(module);
  await module.evaluate();
  return module;
}

/** A module without a top-level `await` has run by the time that evaluate() returns. */
function evaluateNow(module: vm.Module): Untyped {
  module.evaluate().catch(() => {});
  if (module.status === 'errored') throw module.error;
  return module.namespace;
}

function requireEsModule(file: string): unknown {
  const { required } = registry();
  if (required.has(file)) return required.get(file);
  const module = esModuleOf(file) as vm.SourceTextModule;
  linkModule(module);
  if (module.status === 'evaluating')
    throw nodeError('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${file} in a cycle.`);
  if (module.hasAsyncGraph())
    throw nodeError('ERR_REQUIRE_ASYNC_MODULE', 'require() cannot be used on an ESM graph with top-level await.');
  const namespace = evaluateNow(module);
  if ('module.exports' in namespace) required.set(file, namespace['module.exports']);
  else required.set(file, 'default' in namespace && !('__esModule' in namespace) ? markAsEsModule(module) : namespace);
  return required.get(file);
}

/** Code that was compiled to CommonJS finds a default export only beside `__esModule`, so Node.js adds that. */
function markAsEsModule(module: vm.Module): object {
  const marked = new vm.SourceTextModule(
    "export * from 'm'; export { default } from 'm'; export const __esModule = true;",
  );
  marked.linkRequests([module]);
  marked.instantiate();
  return evaluateNow(marked);
}

interface ImportRequest {
  specifier: string;
  attributes?: Record<string, string | undefined>;
  phase?: string;
}

/** The link can only evaluate JavaScript and JSON. Other phases and types, also those of later releases, are refused. */
function requirePlainImport({ specifier, attributes = {}, phase = 'evaluation' }: ImportRequest, parent: string): void {
  if (phase !== 'evaluation') refuse(`uses an import of the phase "${phase}"`, locateImport(specifier, parent));
  for (const [key, value] of Object.entries(attributes))
    if (key !== 'type' || value !== 'json')
      refuse(`imports a module with ${key} "${value}"`, locateImport(specifier, parent));
}

/** Returns the function behind `import()` in a file. */
function createImporter(parent: string) {
  return (
    specifier: string,
    _referrer: unknown,
    attributes: ImportRequest['attributes'] = {},
    phase = 'evaluation',
  ) => {
    requirePlainImport({ specifier, attributes, phase }, parent);
    const imported = importModule(specifier, parent);
    return runnerName() === 'tsx' ? imported.then(unwrapCompiledModule) : imported;
  };
}

/** Under tsx, import() gives the original exports of an ES module that was compiled to CommonJS, including the default one. */
async function unwrapCompiledModule(module: vm.Module): Promise<vm.Module> {
  const exports = registry().commonJs[module.identifier]?.exports;
  if (!exports?.__esModule || !isTypeScriptFile(module.identifier)) return module;
  const unwrapped = new vm.SyntheticModule(Object.keys(exports), () => {
    for (const [name, value] of Object.entries(exports)) unwrapped.setExport(name, value);
  });
  await unwrapped.evaluate();
  return unwrapped;
}

/** Runs the program. The promise resolves when its top-level code has finished. */
export async function runEntryPoint(script: string): Promise<void> {
  if (Number.parseInt(process.versions.node, 10) < OLDEST_NODE_RELEASE)
    refuse(`runs on Node.js ${process.versions.node}, and the simulator needs ${OLDEST_NODE_RELEASE} or newer`, '');
  const hook = process.execArgv.find((flag) => /^--(import|loader|experimental-loader)\b/.test(flag));
  if (hook !== undefined)
    refuse(
      `is started with ${hook.split('=')[0]}, which bypasses the simulator's module loader. Only tsx and ts-node are supported, and must be installed in the current folder or above it`,
      '',
    );
  adoptRunner();
  const file = requireResolverOf(script)(script);
  if (RUNNER_PACKAGE.test(file))
    refuse('passes tsx or ts-node an option that the simulator cannot apply. Use the form "tsx FILE ARGS"', '');
  registry().entryPoint = file;
  for (const { specifier, importer } of listRunnerPreloads()) createRequire(importer)(specifier);
  if (readModuleSource(file).format === 'module') await importModule(pathToFileURL(file).href, file);
  else loadCommonJs(file);
}

export function installModules(): void {
  replaceProperties(Module, {
    createRequire: (from: string | URL) => createRequire(/^file:/.test(`${from}`) ? fileURLToPath(from) : `${from}`),
    syncBuiltinESMExports() {
      for (const [module, exports] of registry().shared)
        if (module.status === 'evaluated') copyExports(module, exports);
    },
  });
  refuseMethods(Module, 'register registerHooks', 'registers a module loader');
  replaceProperties(process, {
    getBuiltinModule: (name: string) =>
      Module.isBuiltin(name) ? createRequire(registry().entryPoint)(name) : undefined,
  });
}
