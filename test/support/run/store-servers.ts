import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CombinedStores, combineStores } from '../../../src/features/clusters/stores/stores.js';
import { guardFolder, removeGuardedFolder } from '../../../src/support/processes/process-groups.js';
import { findFreePorts } from '../nats/jetstream.js';

const NOBODY = 65534;

export interface StoreServer {
  port: number;
  stop(): Promise<void>;
}

/** Runs a script that starts a server on $PORT, in a new folder and not as root. */
export async function startStoreServer(script: string, stopSignal: NodeJS.Signals = 'SIGINT'): Promise<StoreServer> {
  const cwd = mkdtempSync(join(tmpdir(), 'touchstone-store-'));
  guardFolder(cwd);
  const isRoot = process.getuid!() === 0;
  if (isRoot) chownSync(cwd, NOBODY, NOBODY);
  const [port] = await findFreePorts(1);
  const env = { PATH: process.env.PATH, PORT: `${port}`, LC_ALL: 'C' };
  const child = spawn('sh', ['-c', `exec 2>&1; ${script}`], { cwd, env, ...(isRoot && { uid: NOBODY, gid: NOBODY }) });
  const exited = once(child, 'exit');
  let log = '';
  await new Promise((resolve, reject) => {
    child.stdout.on('data', (text) => {
      log += text;
      if (/ready (to accept|for) connections|Server is ready/i.test(log)) resolve(undefined);
    });
    exited.then(() => reject(new Error(log)), reject);
  });
  return {
    port: port!,
    async stop() {
      child.kill(stopSignal);
      await exited;
      removeGuardedFolder(cwd);
    },
  };
}

/** Returns the store of a group named "db". Its changes do not repeat that name. */
export function openGroupStore(state: string, url: string, module?: object): CombinedStores {
  const db = [{ name: 'db1', index: 0, host: '127.0.0.1', ports: {}, dir: '', url }];
  const stores = combineStores(
    [{ group: 'db', state }],
    { members: [], groups: { db }, config: {}, password: '' },
    async () => module,
  );
  return { ...stores, read: async () => (await stores.read()).map(({ group: _group, ...change }) => change) };
}
