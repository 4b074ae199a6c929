import { Console } from 'node:console';
import { appendFileSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { importModuleFile } from '../../../support/typescript/user-modules.js';
import type { Cluster } from '../../node-api/members.js';
import { listMemberSecrets } from '../variables.js';
import {
  type Adapter,
  callAdapterHook,
  createRequestHandler,
  describeAdapterError,
  isAdapterMistake,
} from './adapter.js';

/**
 * Runs the user's adapter in a process of its own, so that a driver cannot harm the run. With no argument, this is the stdio
 * node of one member. With the path of an adapter, it serves the calls of adapter-hooks.ts.
 */

/** The content of the file that TOUCHSTONE_CLUSTER names. */
export interface AdapterSettings {
  adapter: string;
  cluster: Cluster;
  requestTimeoutMs: number;
  /** See RequestHandlerOptions. */
  replyFields: Record<string, string[]>;
  /** Gets a line for each mistake in the adapter. The node protocol has no way to say that the test itself is broken. */
  mistakesFile: string;
}

const writeLine = process.stdout.write.bind(process.stdout);
const send = (message: object) => void writeLine(`${JSON.stringify(message)}\n`);
// Stdout carries the messages, so whatever the adapter prints goes to the log.
process.stdout.write = process.stderr.write.bind(process.stderr);
globalThis.console = new Console(process.stderr);
// Many drivers emit an unhandled error when a connection breaks. The request fails or times out anyway.
process.on('uncaughtException', (error) => console.error('uncaught:', error));

function readSettings(): AdapterSettings {
  return JSON.parse(readFileSync(process.env.TOUCHSTONE_CLUSTER!, 'utf8'));
}

function reportMistake(problem: string): void {
  appendFileSync(readSettings().mistakesFile, `${problem}\n`);
}

async function loadAdapter(path: string): Promise<Adapter> {
  const module = await importModuleFile(path).catch((error) => {
    const isPackage = /^Cannot find (package|module) '[^./]/.test(error?.message);
    // The error of a module does not have the position.
    const otherAdvice = error instanceof SyntaxError ? `. To see the line, run: node --check ${path}` : '';
    const advice = isPackage ? `. Run "npm install" in ${dirname(path)}` : otherAdvice;
    const cause = isPackage ? error.message.replace(/( imported from|\n).*/s, '') : describeAdapterError(error);
    throw new Error(`cannot load the adapter ${basename(path)}: ${cause}${advice}`);
  });
  const adapter = module.invoke === undefined ? (module.default ?? module) : module;
  const missing = ['open', 'invoke'].find((name) => typeof adapter[name] !== 'function');
  if (missing === undefined) return adapter;
  throw new Error(
    `the adapter ${basename(path)} has no function "${missing}". Write: export default {open, invoke, close}`,
  );
}

function onEachLine<Line>(handle: (line: Line) => Promise<void>): void {
  createInterface({ input: process.stdin })
    .on('line', (line) => void handle(JSON.parse(line)))
    .on('close', () => process.exit());
}

async function serveRequests(): Promise<void> {
  const { adapter, cluster, requestTimeoutMs: timeoutMs, replyFields } = readSettings();
  const member = cluster.members.find(({ name }) => name === process.env.TOUCHSTONE_NODE)!;
  const handle = createRequestHandler(await loadAdapter(adapter), {
    member,
    cluster,
    timeoutMs,
    replyFields,
    secrets: listMemberSecrets(cluster.password),
    onMistake: reportMistake,
  });
  onEachLine<{ src: string; body: { type: string; msg_id: number } }>(async ({ src, body: { msg_id, ...request } }) => {
    const reply = request.type === 'init' ? { type: 'init_ok' } : await handle(src, request);
    if (reply !== undefined) send({ src: member.name, dest: src, body: { ...reply, in_reply_to: msg_id } });
  });
}

async function serveHooks(path: string): Promise<void> {
  const loading = loadAdapter(path);
  loading.catch(() => {});
  onEachLine<{ id: number; hook: Parameters<typeof callAdapterHook>[1] | 'load' }>(async ({ id, hook }) => {
    const cluster = hook === 'load' ? undefined : readSettings().cluster;
    try {
      const adapter = await loading;
      const value = hook === 'load' ? adapter.leader !== undefined : await callAdapterHook(adapter, hook, cluster!);
      send({ adapterCall: id, value });
    } catch (error) {
      // The caller only repeats the call, so the log is where a mistake in the function shows.
      if (hook === 'leader' || error instanceof TypeError) console.error(hook, error);
      const text = describeAdapterError(error, cluster && listMemberSecrets(cluster.password));
      if (isAdapterMistake(error)) reportMistake(text);
      // The default of `recovered` only opens connections.
      const name = hook === 'recovered' && (await loading).recovered === undefined ? 'open' : hook;
      send({ adapterCall: id, error: hook === 'load' ? text : `in "${name}": ${text}` });
    }
  });
}

const [hooksOf] = process.argv.slice(2);
await (hooksOf === undefined ? serveRequests() : serveHooks(hooksOf)).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
