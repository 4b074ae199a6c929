import { lazyJsonText } from '../../history/json/lazy-json.js';
import { parseBrokerAddress } from '../../nats/address.js';
import { connectNats } from '../../nats/client.js';
import { decodeMessage, serializeEnvelope } from '../../node-api/envelope.js';
import type { NodeProgram } from '../../node-api/program.js';
import { SYSTEMS } from '../../systems/registry.js';
import { createNodeRuntime } from '../node-runtime.js';
import { createFileDisk } from './file-disk.js';
import { orderHeaders, readDeliveryHeader } from './order-headers.js';

/** Process entry point for one incarnation of a built-in node program: `child.js SYSTEM reference|mutant:NAME`. */

async function main(): Promise<void> {
  const [systemName, variant] = process.argv.slice(2) as [string, string];
  const program = findProgram(systemName, variant);
  const node = requireEnv('TOUCHSTONE_NODE');
  const out = requireEnv('TOUCHSTONE_OUT');
  const events = requireEnv('TOUCHSTONE_EVENTS');
  const user = process.env.TOUCHSTONE_NATS_USER;
  const { servers, credentials } = parseBrokerAddress(requireEnv('TOUCHSTONE_NATS_URL'));
  const login = user === undefined ? credentials : { user, password: requireEnv('TOUCHSTONE_NATS_PASSWORD') };
  const client = await connectNats(servers[0]!, login, node);
  let isExiting = false;

  /** Flushes pending publications, then exits. */
  async function shutDown(code: number, errorText?: string): Promise<void> {
    if (isExiting) return;
    isExiting = true;
    if (errorText !== undefined) process.stderr.write(`${errorText}\n`);
    setTimeout(() => process.exit(code), 1000).unref();
    await client.close();
    process.exit(code);
  }

  /** All program code runs through this function, so that an exception ends the incarnation. */
  function runGuarded(action: () => void): void {
    if (isExiting) return;
    try {
      action();
    } catch (error) {
      void shutDown(1, (error as Error).stack ?? String(error));
    }
  }

  const runtime = createNodeRuntime(node, program, {
    publish: (to, body, seq, seen) =>
      client.publish(`${out}.${to}`, serializeEnvelope({ src: node, dest: to, body }), orderHeaders(seq, seen)),
    report: (event, seq, seen) => client.publish(events, lazyJsonText(event), orderHeaders(seq, seen)),
    setTimer(ms, action) {
      const timer = setTimeout(() => runGuarded(action), ms);
      return { cancel: () => clearTimeout(timer) };
    },
    now: () => Math.round(performance.now() * 1e6),
    disk: createFileDisk(requireEnv('TOUCHSTONE_DATA_DIR'), runGuarded),
  });

  client.onEnd((why) => void shutDown(1, `${node} lost its connection to the broker: ${why}`));
  client.onServerError((error) => process.stderr.write(`${node}: broker error: ${error}\n`));
  process.on('SIGTERM', () => void shutDown(0));
  client.subscribe(requireEnv('TOUCHSTONE_IN'), (message) => {
    runGuarded(() => runtime.consume(readDeliveryHeader(message), decodeMessage(message.data)));
  });
}

function findProgram(systemName: string, variant: string): NodeProgram<never> {
  const system = Object.hasOwn(SYSTEMS, systemName) ? SYSTEMS[systemName] : undefined;
  if (system === undefined) throw new Error(`unknown system "${systemName}"`);
  if (variant === 'reference') return system.program;
  const name = variant.slice('mutant:'.length);
  if (!Object.hasOwn(system.mutants, name)) throw new Error(`${systemName} has no mutant "${name}"`);
  return system.mutants[name]!.program;
}

function requireEnv(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`${name} is not set; this program must be started by touchstone`);
  return value;
}

main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
