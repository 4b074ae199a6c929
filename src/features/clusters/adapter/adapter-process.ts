import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { summarizeExit } from '../../../../checkers/more/protocol/exit-summary.js';
import type { NodeExtras } from '../../../hosts/process/node-launcher.js';
import { startProcess } from '../../../hosts/process/node-process.js';
import { compiledEntry } from '../../../support/package-root.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import { memberSearchPath } from '../members/requirements.js';
import { withDeadline } from './adapter.js';
import {
  ADAPTER_LOAD_TIMEOUT,
  type AdapterFeatures,
  type AdapterReply,
  parseAdapterOutput,
} from './api/adapter-protocol.js';
import type { MembersDefinition } from './api/members.js';

/** The process in which an adapter's functions for the whole cluster run. */
export interface AdapterProcess {
  send(line: string): void;
  close(): Promise<void>;
}

/** The log is `adapter.err.log` in `folder`. `onExit` is called if the process ends before `close`. */
export function startAdapterProcess(
  folder: string,
  { environment, prefix = [] }: NodeExtras,
  onLine: (line: string) => void,
  onExit: (problem: string) => void,
): AdapterProcess {
  let resolveEnded: () => void;
  const ended = new Promise<void>((resolve) => (resolveEnded = resolve));
  const command = [
    ...prefix,
    process.execPath,
    compiledEntry('src/features/clusters/adapter/adapter-main.ts'),
    'cluster',
  ];
  const child = startProcess(
    { command, environment, folder, name: 'adapter', hasPipes: true },
    ({ code, signal, planned, stderrTail }) => {
      const status = [signal ?? `code ${code}`, stderrTail ?? []].flat().join(': ');
      if (!planned) onExit(`the adapter exited (${summarizeExit(status)})`);
      resolveEnded();
    },
  );
  createInterface({ input: child.pipes!.stdout }).on('line', onLine);
  return {
    send: (line) => void child.pipes!.stdin.write(`${line}\n`),
    close() {
      child.kill();
      return ended;
    },
  };
}

/** Creates AdapterSettings.noticesFile, and returns a function that reads its new lines. */
export function openNoticesFile(path: string): () => string[] {
  writeFileSync(path, '', { mode: 0o600 });
  let count = 0;
  return () => {
    const lines = readFileSync(path, 'utf8').split('\n').slice(count, -1);
    count += lines.length;
    return lines;
  };
}

/** Loads an adapter without a cluster, and returns which functions it has. Rejects with a message for the user. */
export async function readAdapterFeatures(cluster: MembersDefinition): Promise<AdapterFeatures> {
  const { adapter, members } = cluster;
  if (adapter === undefined) return { leader: false, recovered: false };
  const folder = mkdtempSync(join(tmpdir(), 'touchstone-adapter-'));
  const TOUCHSTONE_CLUSTER = join(folder, 'adapter.json');
  writeFileSync(
    TOUCHSTONE_CLUSTER,
    JSON.stringify({ adapter, cluster: { members: [], groups: {}, password: randomUUID() } }),
  );
  let onReply: (reply: AdapterReply) => void;
  const reply = new Promise<AdapterReply>((resolve) => (onReply = resolve));
  const onLine = (line: string) => {
    const output = parseAdapterOutput(line);
    if (output?.adapter === 'reply') onReply(output);
  };
  const environment = { ...inheritForMember(members.inheritEnv), PATH: memberSearchPath(cluster), TOUCHSTONE_CLUSTER };
  const child = startAdapterProcess(folder, { environment }, onLine, (error) => onReply({ error }));
  try {
    child.send(JSON.stringify({ id: 1, hook: 'load' }));
    const { value, error } = await withDeadline(
      reply,
      performance.now() + ADAPTER_LOAD_TIMEOUT / 1e6,
      'loading the adapter',
    );
    if (error !== undefined) throw new Error(error);
    return value as AdapterFeatures;
  } finally {
    await child.close();
    rmSync(folder, { recursive: true, force: true });
  }
}
