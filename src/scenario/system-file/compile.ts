import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { KIND_PATTERN, KIND_SYNTAX, NODE_KINDS } from '../../history/event.js';
import type { SystemSpec } from '../../history/header.js';
import { parseDuration } from '../../hosts/node-api/duration.js';
import { defineSystem } from '../../system/define-system.js';
import type { EdgeSetup, System } from '../../system/system.js';
import { resolveDuration } from '../resolve/durations.js';
import { listSetupRequests, validateGiven } from '../resolve/references.js';
import { compileChecks } from './checks.js';
import { compileConfiguration, compileNodeCounts, compileVariedSettings } from './configuration.js';
import { type OperationDefinition, SPEC_SECTIONS, type SystemDocument } from './definition.js';
import { declareErrors } from './errors.js';
import { validateFieldSchema } from './field-schemas.js';
import { compileFinalRead, compileSetup } from './harness-requests.js';
import { compileBalancesRead } from './ledger.js';
import { compileLockContention } from './lock-capacity.js';
import { applyMeanings, renameRequiredFields } from './meanings.js';
import { loadModel } from './model.js';
import { compileOperations } from './operations.js';
import { validateFieldRenames, validateRenames } from './renames.js';
import type { CompiledFields, SystemSection } from './section.js';
import { linkSections } from './sections.js';
import { withSessionField } from './session-field.js';
import type { SystemFileSource } from './source.js';

const NO_FAULTS = { loss: false, duplication: false, reordering: false, crashes: false };

/** Compiles a document that matches its schema. The result is usable only if no error was reported meanwhile. */
export function compileSystem(
  source: SystemFileSource,
  document: SystemDocument,
  base: System | undefined,
  sections: readonly SystemSection[],
): System {
  if (base === undefined && document.operations === undefined)
    source.report({ path: [], message: '"operations" is missing', expected: 'operations, or "extends"' });
  const { definitions, meanings } = applyMeanings(source, document, base);
  const hasAccounts = base !== undefined || document.accounts !== undefined;
  const operationNames = Object.keys({ ...base?.operations, ...definitions });
  const own = compileOperations({ source, hasAccounts, operationNames }, definitions, listInherited(document, base));
  const operations = { ...base?.operations, ...own.operations };
  const spec = compileSpec(source, document, base?.spec, own.messages, sections);
  if (meanings !== undefined) spec.meanings = meanings;
  const draft = { source, document, base, definitions, operations, spec };
  for (const section of sections) section.declare?.(draft);
  linkSections(source, document, spec, Object.keys(operations));
  validateFieldRenames(source, document, spec);
  renameRequiredFields(document, spec);
  const { checkers, checkerFiles, listed, ...checks } = compileChecks(source, document, { spec, operations }, base);
  validateRenames(source, definitions, {
    ...checks,
    hasOwnCheckers: checkers.length > 0 || document.model !== undefined,
  });

  declareReadOnly(spec, operations, definitions, checks.checks);
  for (const [name, meaning] of Object.entries(meanings?.operations ?? {}))
    operations[name] = { ...operations[name]!, meaning };
  declareErrors(source, document, spec, operations);
  for (const name of document.session === undefined ? [] : operationNames)
    operations[name] = withSessionField(spec, name, operations[name]!, document.session!);

  const model = loadModel(source, document, definitions, { ...spec, ...checks });
  const defaultMix = compileDefaultMix(source, definitions, base);
  const folder = dirname(source.file);
  const scenarios = document.scenarios && resolve(folder, document.scenarios);
  if (scenarios && !statSync(scenarios, { throwIfNoEntry: false })?.isDirectory())
    source.report({
      path: ['scenarios'],
      message: `there is no folder ${document.scenarios}`,
      expected: 'a path relative to the system file',
    });
  validateLimits(source, document.limits);
  // Rules say themselves when the final reads may end.
  const others = checks.checks.filter((name) => !checkers.some((own) => own.name === name && own.acceptsFinalReads));
  const setup = compileSetup(source, document, operations, checks);
  validateGiven(source.report, document.given ?? [], operations);
  const configuration = compileConfiguration(source, document, base);
  const finalRead =
    compileBalancesRead(source, { ...document, operations: definitions }, operations) ??
    compileFinalRead(source, document, operations, { ...spec, ...checks, checks: others });
  const added = mergeFields(sections.map((section) => section.compile(draft, configuration.configSchema)));
  const inherited = base && withWeights(base, definitions);
  return defineSystem({
    ...inherited,
    ...configuration,
    ...(document.limits && { limits: document.limits }),
    ...(base && { inheritsScenariosOf: base.name }),
    ...added,
    ...compileVariedSettings(source, document, { ...inherited, ...configuration, ...added }),
    ...compileNodeCounts(source, document, base),
    ...compileLockContention(document, spec.mutualExclusion),
    name: document.name,
    says: document.description ?? base?.says ?? document.name,
    spec: { ...spec, ...checks, ...added.spec },
    operations,
    defaultMix,
    checkers,
    checkerFiles: model === undefined ? checkerFiles : [...checkerFiles, model.file],
    ...(model && { model }),
    ...(base?.isDefaultCheck && {
      isDefaultCheck: (name, config) => listed.includes(name) || base.isDefaultCheck!(name, config),
    }),
    ...(document.node && { node: resolveNodeCommand(document.node, folder) }),
    ...(document.program && { program: document.program, mutants: {} }),
    // A peer knows only the messages of the built-in system.
    ...((document.program || JSON.stringify(spec.messages) !== JSON.stringify(base?.spec.messages)) && {
      peers: undefined,
    }),
    ...(document.session !== undefined && { movesClients: true }),
    ...(scenarios && { scenarios }),
    ...(finalRead && { finalRead }),
    ...(setup && { setup }),
    ...(document.given && { given: document.given }),
  });
}

function mergeFields(parts: readonly CompiledFields[]): CompiledFields {
  const merge = (key: 'spec' | 'plans') => Object.assign({}, ...parts.map((part) => part[key]));
  return Object.assign({}, ...parts, { spec: merge('spec'), plans: merge('plans') });
}

type Definitions = Record<string, OperationDefinition>;

const withoutZeros = (mix: Record<string, number>) =>
  Object.fromEntries(Object.entries(mix).filter(([, weight]) => weight > 0));

function compileDefaultMix(source: SystemFileSource, definitions: Definitions, base: System | undefined) {
  const inheritedMix = Object.entries(base?.operations ?? {}).map(([name, { feature }]) => [
    name,
    Number(feature === undefined),
  ]);
  const ownMix = Object.entries(definitions).map(([name, { weight = 1 }]) => [name, weight]);
  const mix = { ...(base?.defaultMix ?? Object.fromEntries(inheritedMix)), ...Object.fromEntries(ownMix) };
  const defaultMix = withoutZeros(mix);
  if (ownMix.length > 0 && Object.keys(defaultMix).length === 0)
    source.report({ path: ['operations'], key: true, message: 'every weight is 0', expected: 'a positive weight' });
  return defaultMix;
}

/** The setups of an extended system have mixes of their own, in which the file's weights must hold too. */
function withWeights(base: System, definitions: Definitions): System {
  const weights = Object.entries(definitions).flatMap(([name, { weight }]) =>
    weight === undefined ? [] : [[name, weight]],
  );
  if (weights.length === 0) return base;
  function weigh<Setup extends EdgeSetup>(setup: Setup): Setup {
    const mix = withoutZeros({ ...setup.mix, ...Object.fromEntries(weights) });
    return { ...setup, mix: setup.mix === undefined || Object.keys(mix).length === 0 ? undefined : mix };
  }
  return { ...base, searchSetups: base.searchSetups?.map(weigh), edgeSetups: base.edgeSetups?.map(weigh) };
}

/** Records in `spec` what the operations declare. */
function declareReadOnly(spec: SystemSpec, operations: System['operations'], own: object, checks: string[]): void {
  // A message log keeps what a `poll` returns, but a queue does not.
  if ('poll' in own && !checks.includes('message-log')) operations.poll!.readOnly ??= false;
  const declared = Object.entries(operations).flatMap(([name, { readOnly }]) =>
    readOnly === undefined ? [] : [[name, readOnly] as const],
  );
  if (declared.length > 0) spec.readOnly = Object.fromEntries(declared);
}

/** Reports the durations that match the schema, but that no scenario could use. */
export function validateLimits(source: SystemFileSource, limits: System['limits'] = {}): void {
  const { traffic: _, ...durations } = limits;
  for (const [name, value] of Object.entries(durations)) {
    const path = ['limits', name];
    if (name !== 'recovery' && name !== 'timerSlack' && parseDuration(value) === 0)
      source.report({ path, message: `${name} cannot be zero`, expected: 'a positive duration' });
    else resolveDuration(source, path, value);
  }
}

/** Makes the words that name a file in `folder` absolute, so that the command works from any directory. */
export function resolveNodeCommand(node: NonNullable<System['node']>, folder: string): NonNullable<System['node']> {
  const isFile = (path: string) => existsSync(path) && statSync(path).isFile();
  const command = node.command.map((word) => (isFile(resolve(folder, word)) ? resolve(folder, word) : word));
  return {
    ...node,
    command: needsGoDirectory(node.command, folder) ? command.toSpliced(2, 0, '-C', resolve(folder)) : command,
  };
}

/** Go finds a package and its module from the current directory, so an absolute path would not do. */
function needsGoDirectory([program = '', verb, ...words]: readonly string[], folder: string): boolean {
  if (
    basename(program) !== 'go' ||
    verb !== 'run' ||
    /^--?C\b/.test(words[0] ?? '') ||
    resolve(folder) === process.cwd()
  )
    return false;
  const isPackage = (path: string) =>
    existsSync(path) && statSync(path).isDirectory() && readdirSync(path).some((name) => name.endsWith('.go'));
  return (
    existsSync(resolve(folder, 'go.mod')) || words.some((word) => /^\./.test(word) && isPackage(resolve(folder, word)))
  );
}

function compileSpec(
  source: SystemFileSource,
  document: SystemDocument,
  base: SystemSpec | undefined,
  clientMessages: SystemSpec['messages'],
  added: readonly SystemSection[],
): SystemSpec {
  const located = added.flatMap(({ keys }) => keys.flatMap(({ name, isLocated }) => (isLocated ? name : [])));
  const sections = SPEC_SECTIONS.filter((name) => document[name] !== undefined).map((name) => [name, document[name]]);
  const paths = [
    ...sections.map(([name]) => [name as string]),
    ...Object.keys(document.operations ?? {}).map((name) => ['operations', name]),
    ...['setup', 'finalRead', 'model', ...located, 'session'].flatMap((key) =>
      Object(document)[key] === undefined ? [] : [[key]],
    ),
  ];
  const replyPlaces = Object.entries(document.operations ?? {}).flatMap(([name, one]) =>
    one?.replyType ? [[`replyType.${one.replyType}`, source.locate(['operations', name, 'replyType'])]] : [],
  );
  const spec: SystemSpec = {
    observation: 'balance-only',
    background: [],
    checks: [],
    ...base,
    ...Object.fromEntries(sections),
    name: document.name,
    definedAt: Object.fromEntries([...paths.map((path) => [path.join('.'), source.locate(path)]), ...replyPlaces]),
    ...(document.session !== undefined && { sessionField: document.session }),
    ...(Array.isArray(document.setup) && { setup: listSetupRequests(document.setup) }),
    messages: { ...base?.messages, ...clientMessages },
    events: { ...base?.events },
    tolerates: { ...NO_FAULTS, ...base?.tolerates, ...document.tolerates },
  };
  const { messages, events = {} } = document;
  if (base === undefined) spec.open = true;
  if (messages === 'open' && !spec.open)
    source.report({
      path: ['messages'],
      message: `the checks of ${base!.name} need its own protocol, so its messages cannot be open`,
      expected: 'a map of the messages that you add, or "extends: bank"',
    });
  if (typeof messages === 'object' && spec.open) spec.listsAllMessages = true;
  for (const [type, message] of Object.entries(typeof messages === 'object' ? messages : {})) {
    const { description: says = type, fields: body = {} } = message ?? {};
    validateFieldSchema(source, body, ['messages', type, 'fields']);
    if (Object.hasOwn(clientMessages, type))
      source.report({
        path: ['messages', type],
        key: true,
        message: `${type} belongs to an operation`,
        expected: 'only messages between nodes',
      });
    spec.messages[type] = { says, from: 'node', to: 'node', body: message?.rename ? {} : body };
  }
  const entries = Array.isArray(events) ? events.map((kind) => [kind, null] as const) : Object.entries(events);
  for (const [i, [kind, event]] of entries.entries()) {
    const { description: says = kind, fields = {} } = event ?? {};
    validateFieldSchema(source, fields, ['events', kind, 'fields']);
    if (Object.values<string>(NODE_KINDS).includes(kind))
      source.report({
        path: ['events', Array.isArray(events) ? i : kind],
        key: true,
        message: `Touchstone itself defines the event "${kind}"`,
        expected: 'another name',
      });
    // A server's events are not published, so their kinds have no syntax.
    if (document.servers === undefined && !KIND_PATTERN.test(kind))
      source.report({
        path: ['events', Array.isArray(events) ? i : kind],
        key: true,
        message: `a node cannot report an event of the kind "${kind}"`,
        expected: KIND_SYNTAX,
      });
    // With a `rename`, `renameRequiredFields` adds the fields.
    spec.events[kind] = { says, fields: event?.rename ? {} : fields };
  }
  return spec;
}

/**
 * Returns the operations whose keys a definition of the same name keeps. A node may ignore an optional operation, but a final
 * read must be answered, so the file's definition replaces such an operation.
 */
function listInherited({ finalRead }: SystemDocument, base: System | undefined): System['operations'] {
  const finalReads = [finalRead ?? []].flat();
  const operations = Object.entries(base?.operations ?? {});
  return Object.fromEntries(
    operations.filter(([name, { feature }]) => feature === undefined || !finalReads.includes(name)),
  );
}
