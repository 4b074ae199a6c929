import { lazyJsonText, serializeToLazyJson } from '../../history/json/lazy-json.js';
import { createNodeRuntime } from '../../runtime/hosts/node-runtime.js';
import { BATCH_DEST, createBatcher, EVENT_DEST, formatBatchLine } from '../../runtime/hosts/process/batch.js';
import { createFileDisk } from '../../runtime/hosts/process/file-disk.js';
import { readDeliveryHeader } from '../../runtime/hosts/process/order-headers.js';
import { parseBrokerAddress } from '../../runtime/nats/address.js';
import { connectNats } from '../../runtime/nats/client.js';
import { serializeEnvelope } from '../../runtime/node-api/envelope.js';
import type { Message } from '../../runtime/node-api/message.js';
import type { NodeProgram } from '../../runtime/node-api/program.js';
import { SYSTEMS } from '../catalog/registry.js';

/** Process entry point for one incarnation of a system's node program: `child.js SYSTEM|FILE reference|mutant:NAME|peer:NAME`. */

async function main(): Promise<void> {
  const [systemName, variant] = process.argv.slice(2) as [string, string];
  const program = await findProgram(systemName, variant);
  const node = requireEnv('TOUCHSTONE_NODE');
  const batchSubject = `${requireEnv('TOUCHSTONE_OUT')}.${BATCH_DEST}`;
  const user = process.env.TOUCHSTONE_NATS_USER;
  const { servers, credentials } = parseBrokerAddress(requireEnv('TOUCHSTONE_NATS_URL'));
  const login = user === undefined ? credentials : { user, password: requireEnv('TOUCHSTONE_NATS_PASSWORD') };
  const client = await connectNats(servers[0]!, login, node);
  let isExiting = false;
  const batcher = createBatcher<string>(client.maxPayload(), (lines) => {
    try {
      client.publish(batchSubject, lines.join(''));
    } catch (error) {
      void shutDown(1, `${node} cannot publish: ${(error as Error).message}`);
    }
  });

  function publish(dest: string, seq: number, seen: number | undefined, json: string): void {
    const line = formatBatchLine(dest, seq, seen, json);
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    batcher.add(line, 3 * line.length);
  }

  /** Flushes pending publications, then exits. */
  async function shutDown(code: number, errorText?: string): Promise<void> {
    if (isExiting) return;
    isExiting = true;
    if (errorText !== undefined) process.stderr.write(`${errorText}\n`);
    setTimeout(() => process.exit(code), 1000).unref();
    batcher.flush();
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
    publish: (to, body, seq, seen) => publish(to, seq, seen, serializeEnvelope({ src: node, dest: to, body })),
    report: (event, seq, seen) => publish(EVENT_DEST, seq, seen, lazyJsonText(event)),
    capture: serializeToLazyJson,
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
    runGuarded(() => {
      const { buffer, byteOffset, length } = message.data;
      const received: Message | Message[] = JSON.parse(Buffer.from(buffer, byteOffset, length).toString());
      let delivery = readDeliveryHeader(message);
      for (const one of Array.isArray(received) ? received : [received]) runtime.consume(delivery++, one);
    });
  });
}

async function findProgram(systemName: string, variant: string): Promise<NodeProgram<never>> {
  // The loader of system files is imported only if it is needed, because it slows down the start of a node.
  const system = Object.hasOwn(SYSTEMS, systemName)
    ? SYSTEMS[systemName]
    : (await import('./open-system.js')).findSystem(systemName);
  if (system === undefined) throw new Error(`unknown system "${systemName}"`);
  if (variant === 'reference') {
    if (system.program === undefined) throw new Error(`${systemName} has no reference implementation`);
    return system.program;
  }
  const [kind] = variant.split(':');
  const name = variant.slice(kind.length + 1);
  const program = kind === 'peer' ? system.peers?.[name] : system.mutants[name]?.program;
  if (program === undefined) throw new Error(`${systemName} has no ${kind} "${name}"`);
  return program;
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
