import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import { PYTHON } from './languages.js';

/** The module `kit`, with the parts of a node that most tests do not care about. */
const KIT = `
import asyncio, json, os, time, nats
IN, OUT, EVENTS, DATA = (os.environ['TOUCHSTONE_' + name] for name in ('IN', 'OUT', 'EVENTS', 'DATA_DIR'))
LOGIN = {key: os.environ['TOUCHSTONE_NATS_' + name] for key, name in dict(servers='URL', user='USER', password='PASSWORD').items()}

def elapsed():
    return time.time() - 1704067200

async def reply(client, delivery):
    message = json.loads(delivery.data)
    body = {'type': 'init_ok'} if message['body']['type'] == 'init' else {'type': 'error', 'code': 10, 'text': 'no'}
    body['in_reply_to'] = message['body']['msg_id']
    envelope = {'src': message['dest'], 'dest': message['src'], 'body': body}
    await client.publish(OUT + '.' + message['src'], json.dumps(envelope).encode())

async def start():
    client = await nats.connect(**LOGIN)
    async def on_delivery(delivery):
        await reply(client, delivery)
    await client.subscribe(IN, cb=on_delivery)
    return client

def serve(main=None):
    async def run():
        await start()
        if main: await main()
        await asyncio.Event().wait()
    asyncio.run(run())
`;

export interface ProgramOptions {
  command?: string[];
  /** The scenario's faults, in YAML. */
  faults?: string;
  seed?: number;
}

/**
 * Returns helpers that simulate a Python program as the only node of a short scenario. All programs are written to the
 * same `node.py`, so that one pooled process serves them. Its first line imports `kit` and some standard modules.
 */
export function usePythonPrograms() {
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-python-'));
  afterAll(() => {
    discardPooledProcesses();
    rmSync(folder, { recursive: true, force: true });
  });

  function write(name: string, text: string): string {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }
  write('kit.py', KIT);

  function run(source: string, { command, faults = '[]', seed = 1 }: ProgramOptions = {}): RunResult {
    const indent = /^\n( *)/.exec(source)?.[1] ?? '';
    const body = source.replaceAll(`\n${indent}`, '\n').trim();
    const program = write('node.py', `import asyncio, os, sys, time, nats; from kit import *\n${body}\n`);
    const scenario = write(
      'scenario.yaml',
      `{scenario: one node, system: paxos-bank, seed: ${seed}, nodes: {count: 1}, checks: [protocol], faults: ${faults},
        config: {items: 2}, steps: [{wait: 3s}]}`,
    );
    return runInSimulation(withNodeCommand(openScenario(scenario), command ?? [PYTHON, program]));
  }

  /** Returns the lines that the program printed in all its incarnations, without their time stamps. */
  function printed(source: string, options?: ProgramOptions): string[] {
    const text = (run(source, options).output ?? []).map((output) => output.text).join('');
    return text
      .replace(/^\[t=[\d.]+\] /gm, '')
      .replaceAll(`${folder}/`, '')
      .split('\n')
      .slice(0, -1);
  }

  /** Returns the text of the history, without its header. */
  function eventsOf(source: string): string {
    return Buffer.from(run(source).bytes!).toString().replace(/^.*\n/, '');
  }

  return { folder, write, run, printed, eventsOf };
}
