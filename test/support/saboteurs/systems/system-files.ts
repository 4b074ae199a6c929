import { pathToFileURL } from 'node:url';
import { dump } from 'js-yaml';
import { compiledEntry } from '../../../../src/support/package-root.js';
import {
  type Blueprint,
  type Fields,
  hasOperation,
  isExclusiveLock,
  isRead,
  isService,
  leaseMsOf,
  meaningOfKind,
  type OperationBlueprint,
} from './blueprint.js';

const urlOf = (source: string) => JSON.stringify(pathToFileURL(compiledEntry(source)).href);

/** Returns the files of a system, by name. The first is its system file. */
export function formatSystemFiles(system: Blueprint): Record<string, string> {
  const document = describeSystem(system);
  const blueprint = `const blueprint = ${JSON.stringify(system, null, 2)};\n`;
  const importProgram = `import { createProgram } from ${urlOf('test/support/saboteurs/systems/node/program.ts')};\n`;
  const importModel = `import { createModel } from ${urlOf('test/support/saboteurs/systems/models.ts')};\n`;
  const model = system.model && { 'model.mjs': `${importModel}${blueprint}export default createModel(blueprint);\n` };
  if (system.host === 'inside') {
    const exported = `export default { ...${JSON.stringify(document, null, 2)}, program: createProgram(blueprint) };\n`;
    return { 'system.mjs': importProgram + blueprint + exported, ...model };
  }
  const host = system.host === 'nats' ? 'src/api/node.ts' : `test/support/saboteurs/systems/node/${system.host}.ts`;
  const serve = `serve(createProgram(blueprint)${system.host === 'nats' ? '' : ', blueprint'});\n`;
  return {
    'system.yaml': dump(document),
    'node.mjs': `import { serve } from ${urlOf(host)};\n${importProgram}${blueprint}${serve}`,
    ...model,
  };
}

function describeSystem(system: Blueprint): Fields {
  const { data, operations, checks, consistency, session, has, timerMs } = system;
  const read = operations.findLast(({ kind }) => isRead(kind));
  const needsFinalRead = ['set', 'counter', 'replica-agreement'].some((check) => checks.includes(check));
  // A ledger has its final read by default.
  const namesFinalRead =
    system.accounts === undefined ? needsFinalRead || has.finalRead : read?.kind === 'balances' && has.finalRead;
  const patienceMs = 3 * timerMs + system.warmUpMs;
  return {
    name: `generated-${data}`,
    ...describeHost(system),
    ...(system.nodeCounts && { nodeCounts: system.nodeCounts }),
    ...(consistency && { config: { consistency } }),
    ...(system.accounts && { accounts: system.accounts }),
    ...(session && { session }),
    ...(system.model && { model: './model.mjs' }),
    operations: Object.fromEntries(operations.map((one) => [one.name, describeOperation(system, one)])),
    ...(read && namesFinalRead && { finalRead: read.name }),
    ...(Object.keys(system.tolerates).length > 0 && { tolerates: system.tolerates }),
    ...(has.limits && patienceMs > 30_000 && { limits: { patience: `${patienceMs}ms` } }),
    ...describeProtocol(system),
    ...(checks.length > 0 && { checks: checks.map((check) => describeCheck(system, check)) }),
  };
}

function describeHost({ host }: Blueprint): Fields {
  if (host === 'inside') return {};
  if (!isService(host)) return { node: { command: ['node', 'node.mjs'], transport: host } };
  const command = 'node {folder}/node.mjs {dir}';
  return host === 'http-service'
    ? { members: { command: `${command} {host} {port.http}`, ports: ['http'] } }
    : { members: { command, ready: 'ready', groups: { broker: { use: 'nats' } } } };
}

function describeOperation(system: Blueprint, operation: OperationBlueprint): Fields {
  const { host, has, data, names, sharedField, model } = system;
  const { kind, name, request, replyType, rename, args, words } = operation;
  if (kind === 'work') {
    const key = args.key === undefined ? {} : toNestedGenerator(names.lock!, args.key);
    const all = { ...key, ...(sharedField && { [sharedField]: 'boolean' }) };
    return Object.keys(all).length === 0 ? {} : { args: all };
  }
  const mapsMissingKey =
    has.missingKeyError && (data === 'register' || data === 'map') && isRead(kind) && kind !== 'scan';
  return {
    ...(host === 'http-service' && { http: `POST /${name}` }),
    ...(host === 'nats-service' && { nats: `generated.${name}` }),
    ...(kind !== 'say' && !model && { means: meaningOfKind(kind) }),
    ...(kind === 'view' && { readOnly: true }),
    ...(request && !isService(host) && { request, replyType }),
    ...(Object.keys(args).length > 0 && { args }),
    ...(Object.keys(rename).length > 0 && { rename }),
    ...(words && { results: { [words.applied]: 'applied', [words.refused]: 'refused' } }),
    ...(mapsMissingKey && { errors: { [isService(host) ? 404 : 20]: { value: null } } }),
    ...(model?.refusesWithError && !isRead(kind) && { errors: { [isService(host) ? 412 : 22]: { ok: false } } }),
  };
}

function toNestedGenerator(path: string, generator: unknown): Fields {
  const [outer, inner] = path.split('.') as [string, string?];
  return { [outer]: inner === undefined ? generator : { map: { [inner]: generator } } };
}

function describeCheck({ data }: Blueprint, check: string): unknown {
  return check === 'linearizability' && data !== 'ledger' ? { linearizability: { model: data } } : check;
}

function describeProtocol(system: Blueprint): Fields {
  const { data, names, has, hasKeys, operations, permits, sharedField, algorithm } = system;
  const { want, enter, leave, stored, token, lock, deliver, chat, coins, marker, record, channel } = names;
  const capacity = { ...(permits && { permits }), ...(sharedField && { shared: sharedField }) };
  if (hasOperation(system, 'acquire')) return { mutualExclusion: capacity };
  const section = { ...(has.requestEvent && { request: want }), enter, leave, ...capacity };
  const events = [...(has.requestEvent ? [want] : []), enter, leave];
  if (data === 'lock') {
    const guards = { answers: [`${operations[0]!.name}_ok`] };
    return { events, mutualExclusion: { ...section, ...(hasKeys && { key: lock }), ...(has.guards && { guards }) } };
  }
  if (data === 'lease') {
    const fencing = isExclusiveLock(system) && { token, ...(has.guards && { guards: { events: [stored] } }) };
    const lease = { lease: `${leaseMsOf(system)}ms`, ...fencing };
    return { events: [...events, stored], mutualExclusion: { ...section, ...lease } };
  }
  if (data === 'broadcast')
    return { events: [deliver], delivery: { order: 'causal', messages: [chat], deliver, id: ['origin', 'n'] } };
  if (data !== 'snapshots') return {};
  const { name, request = name } = operations.find(({ kind }) => kind === 'snapshot')!;
  const reportsChannels = algorithm !== 'collector' && algorithm !== 'stop-the-world';
  return {
    events: [record, ...(reportsChannels ? [channel] : [])],
    transit: { message: coins },
    snapshots: {
      begin: request,
      ...(has.marker && !algorithm && { marker }),
      record,
      ...(reportsChannels && { channel }),
    },
  };
}
