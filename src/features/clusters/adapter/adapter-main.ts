import { Console } from 'node:console';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { parseExactJson } from '../../../history/json/exact-json.js';
import type { Message } from '../../../hosts/node-api/message.js';
import { MAX_DEPTH, MAX_PAYLOAD, scanPayload } from '../../../hosts/payload.js';
import { stringifyExactJson } from '../../../support/exact-numbers.js';
import { importModuleFile } from '../../../support/typescript/user-modules.js';
import { assertOrThrow, locateFailedAssertion } from '../../../support/user-code/assertion-errors.js';
import { createRequestSessions } from '../requests/sessions.js';
import {
  type Adapter,
  type AdapterCluster,
  AdapterMistakeError,
  createRequestHandler,
  describeAdapterError,
  isAdapterMistake,
} from './adapter.js';
import { callAdapterHook } from './adapter-hooks.js';
import type { AdapterCall, AdapterNotice, AdapterReply, StateCall } from './api/adapter-protocol.js';
import type { ConsoleReply } from './api/console-protocol.js';
import type { GroupState } from './api/group-state.js';
import type { Cluster, MembersDefinition } from './api/members.js';
import type { RequestConventions } from './api/requests.js';
import { createPortNameWatch } from './port-names.js';
import { watchFetch } from './reply-facts.js';
import type { TrialState } from './trial-state.js';

/**
 * Runs the user's adapter in a process of its own, so that a driver cannot harm the run. It serves the clients' messages
 * to any member, and the calls of adapter-protocol.ts. With the argument `cluster`, its notices go to stdout too, so one process
 * can do everything. Without, it is the stdio node of one member.
 */

/** The content of the file that TOUCHSTONE_CLUSTER names. */
export interface AdapterSettings extends Pick<MembersDefinition, 'adapter' | 'requests'> {
  cluster: Cluster;
  requestTimeoutMs: number;
  /** See RequestHandlerOptions. */
  replyFields: Record<string, string[]>;
  readOnly: Record<string, boolean>;
  ownCodes: number[];
  requestConventions: RequestConventions;
  /** Gets the notices of the processes that are nodes. */
  noticesFile?: string;
  /** The adapter's event files, by their variables. */
  eventFiles: Record<string, string>;
  states?: GroupState[];
  /** It exists once the adapter has been loaded for trials. See TrialStateOptions. */
  callsFile?: string;
  /** The journal of ../requests/sessions.ts. */
  sessionsFile?: string;
  /** The members that have a terminal, if any do. */
  terminals?: string[];
  /** See ConsoleClientOptions. */
  consoleSocket?: string;
}

const writeLine = process.stdout.write.bind(process.stdout);
const send = (message: object) => void writeLine(`${JSON.stringify(message)}\n`);
// Stdout carries the messages, so whatever the adapter prints goes to the log.
process.stdout.write = process.stderr.write.bind(process.stderr);
globalThis.console = new Console(process.stderr);
console.assert = function assertInAdapter(...args) {
  try {
    assertOrThrow(...args);
  } catch (error) {
    Error.captureStackTrace(error as Error, assertInAdapter);
    // A library does not expect it to throw.
    if (locateFailedAssertion(error) !== undefined) throw error;
    console.error('Assertion failed:', ...args.slice(1));
  }
};
// Many drivers emit an unhandled error when a connection breaks. The request fails or times out anyway.
process.on('uncaughtException', (error) => {
  console.error('uncaught:', error);
  reportFailedAssertion(error);
});

const settings: AdapterSettings = parseExactJson(readFileSync(process.env.TOUCHSTONE_CLUSTER!, 'utf8'));
const isNode = process.argv[2] !== 'cluster';
Object.assign(process.env, settings.eventFiles);
watchFetch();
const portNames = createPortNameWatch();
// Most adapters need no console, and loading one more module takes time in each simulated run.
const consoles =
  settings.terminals &&
  (await import('./console-client.js')).createConsoleClient({ ...settings, send, onLateError: reportFailedAssertion });
const cluster = withConsoles(portNames.watch(settings.cluster));
const options = {
  ...settings,
  cluster,
  timeoutMs: settings.requestTimeoutMs,
  notify,
  onError: reportFailedAssertion,
};

/** The property is not enumerable, so that a member can still be cloned and serialized. */
function withConsoles(plain: Cluster): AdapterCluster {
  const { members, groups, shards = {} } = plain;
  for (const member of new Set([members, ...Object.values(groups), ...Object.values(shards)].flat())) {
    const get = () => {
      if (settings.terminals?.includes(member.name)) return consoles!.consoleOf(member.name);
      throw new AdapterMistakeError(
        `${member.name} has no console. Set "terminal: true" under members, or in its group`,
      );
    };
    Object.defineProperty(member, 'console', { get });
  }
  return plain as AdapterCluster;
}

function reportFailedAssertion(error: unknown, client?: string): void {
  const name = locateFailedAssertion(error);
  if (name === undefined) return;
  const thrown = describeAdapterError({ message: stripVTControlCharacters((error as Error).message) });
  const event = { kind: 'assert', name, ok: false, thrown, client };
  appendFileSync(settings.eventFiles.TOUCHSTONE_EVENTS!, `${JSON.stringify(event)}\n`);
}

function notify(notice: AdapterNotice): void {
  if (!isNode) send(notice);
  else appendFileSync(settings.noticesFile!, `${JSON.stringify(notice)}\n`);
}

function reviewError(error: string): void {
  const text = portNames.findMistake(error);
  if (text !== undefined) notify({ adapter: 'mistake', text });
}

async function loadAdapter(path: string | undefined): Promise<Adapter | undefined> {
  if (path === undefined) return undefined;
  const module = await importModuleFile(path).catch((error) => {
    const isPackage = /^Cannot find (package|module) '[^./]/.test(error?.message);
    // The error of a module does not have the position.
    const otherAdvice = error instanceof SyntaxError ? `. To see the line, run: node --check ${path}` : '';
    const advice = isPackage ? `. Run "npm install" in ${dirname(path)}` : otherAdvice;
    const cause = isPackage ? error.message.replace(/( imported from|\n).*/s, '') : describeAdapterError(error);
    throw new Error(`cannot load the adapter ${basename(path)}: ${cause}${advice}`);
  });
  const adapter = module.invoke === undefined ? (module.default ?? module) : module;
  // The other functions often have namesakes among an adapter's helpers.
  const unused = ['recovered', 'actions'].find((name) => module[name] !== undefined && adapter[name] === undefined);
  if (unused !== undefined)
    throw new Error(
      `the adapter ${basename(path)} exports "${unused}" beside its default export, so it would not run. Move it in there`,
    );
  const missing = ['open', 'invoke'].find((name) => typeof adapter[name] !== 'function');
  if (missing === undefined) return consoles?.withSessions(adapter) ?? adapter;
  throw new Error(
    `the adapter ${basename(path)} has no function "${missing}". Write: export default {open, invoke, close}`,
  );
}

const sessions = createRequestSessions(settings.sessionsFile);

async function addDeclaredRequests(own: Adapter | undefined): Promise<Adapter> {
  const { requests, requestTimeoutMs: timeoutMs, requestConventions: conventions } = settings;
  if (requests === undefined) return own!;
  const { createDeclaredAdapter } = await import('../requests/declared-adapter.js');
  return createDeclaredAdapter({ requests, sessions, timeoutMs, conventions, notify }, own);
}

let trials: TrialState | undefined;
const handlers = new Map<string, ReturnType<typeof createRequestHandler>>();

async function serveRequest(adapter: Adapter, { src, dest, body: { msg_id, ...request } }: Message): Promise<void> {
  if (isNode && trials !== undefined) await trials.catchUp();
  const member = cluster.members.find(({ name }) => name === dest)!;
  const handle = handlers.getOrInsertComputed(dest, () => createRequestHandler(adapter, { ...options, member }));
  const reply = request.type === 'init' ? { type: 'init_ok' } : await handle(src, request);
  if (reply?.type === 'error' && 'text' in reply) reviewError(String(reply.text));
  if (reply === undefined) return;
  const line = stringifyExactJson({ src: dest, dest: src, body: { ...reply, in_reply_to: msg_id } });
  const excess = describeExcess(Buffer.from(line));
  if (excess === undefined) writeLine(`${line}\n`);
  else notify({ adapter: 'limit', type: request.type, text: excess });
}

/** The relay would take such a message for a garbled one of the member. */
function describeExcess(message: Buffer): string | undefined {
  if (message.length > MAX_PAYLOAD)
    return `its result has ${message.length} bytes as JSON, and the limit is ${MAX_PAYLOAD / 2 ** 20} MiB. Ask for less data, such as one page of a list`;
  // Only its depth can be wrong with what JSON.stringify has written.
  if (scanPayload(message, 'message').malformed === undefined) return undefined;
  return `its result is nested too deeply. The limit for a message is ${MAX_DEPTH} levels`;
}

async function loadForTrials(): Promise<Adapter | undefined> {
  const { loadTrialState } = await import('./trial-state.js');
  trials = await loadTrialState({
    groups: isNode ? [] : (settings.states ?? []),
    callsFile: settings.callsFile,
    cluster,
    load: () => loadAdapter(settings.adapter),
    importModule: importModuleFile,
    closeConnections: () => Promise.all([...handlers.values()].map((handler) => handler.closeConnections())),
  });
  return trials.adapter;
}

const isStateCall = (call: AdapterCall): call is StateCall => call.hook.endsWith('-state');

async function serveStateCall(call: StateCall): Promise<AdapterReply> {
  if (trials === undefined) return { error: 'the adapter was not loaded for trials' };
  sessions.record(call);
  return trials.serve(call).then(
    (value) => ({ value }),
    (error) => ({ error: describeAdapterError(error) }),
  );
}

async function serveCall(adapter: Adapter, call: AdapterCall): Promise<AdapterReply> {
  if (isStateCall(call)) return serveStateCall(call);
  const { hook } = call;
  try {
    // A function may reorder the lists that it is given.
    const copy = withConsoles(portNames.watch(structuredClone(cluster)));
    return await callAdapterHook(adapter, call, { ...options, cluster: copy });
  } catch (error) {
    // The caller only repeats the call, so the log is where a mistake in the function shows.
    if (hook === 'leader' || error instanceof TypeError) console.error(hook, error);
    const text = describeAdapterError(error);
    if (isAdapterMistake(error)) notify({ adapter: 'mistake', text });
    // Without an adapter of the user's, the name of its function would mean nothing.
    return { error: settings.adapter === undefined && hook === 'prepare' ? text : `in "${hook}": ${text}` };
  }
}

function hasTrials(firstInput: Message | AdapterCall): boolean {
  return isNode ? existsSync(settings.callsFile ?? '') : 'hasTrials' in firstInput && firstInput.hasTrials === true;
}

let loading: Promise<Adapter> | undefined;

async function serve(input: Message | ConsoleReply | (AdapterCall & { id: number })): Promise<void> {
  if ('consoleReply' in input) return consoles!.receive(input);
  loading ??= (hasTrials(input) ? loadForTrials() : loadAdapter(settings.adapter)).then(addDeclaredRequests);
  if (!('hook' in input)) return serveRequest(await loading, input);
  const reply = await loading.then(
    (adapter) => serveCall(adapter, input),
    (error) => ({ error: describeAdapterError(error) }),
  );
  if (reply.error !== undefined && portNames.describe() !== undefined) {
    reviewError(reply.error);
    reply.error += `. Also, ${portNames.describe()}`;
  }
  send({ adapter: 'reply', id: input.id, ...reply });
}

createInterface({ input: process.stdin })
  .on('line', (line) =>
    serve(parseExactJson(line)).catch((error: Error) => {
      console.error(error.message);
      process.exit(1);
    }),
  )
  .on('close', () => process.exit());
