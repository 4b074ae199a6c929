import { callAdapterHook } from './adapter-hooks.js';
import type { AdapterFeatures } from './api/adapter-protocol.js';
import { createConsoleClient } from './console-client.js';

const hook = () => {};
const { withSessions } = createConsoleClient({ requestTimeoutMs: 1000, send() {} });

test.each<[object, string[]]>([
  [{ recoverd: hook, getLeader: hook }, ['recoverd recovered', 'getLeader leader']],
  [{ action: { compact: hook } }, ['action actions']],
  [{ leaveCluster: hook, joinCluster: hook }, ['leaveCluster leave', 'joinCluster join']],
  [{ recover: hook, recovered: hook }, []],
  [{ leader: hook, lease: hook, header: hook, options: { retries: 3 }, closed: false }, []],
])('the exports %p have the misspellings %j, and no mistake', async (exports, expected) => {
  const plain = { open: hook, invoke: hook, ...exports };
  for (const adapter of [plain, withSessions(plain)]) {
    const { value } = await callAdapterHook(adapter, { hook: 'load' }, {} as never);
    const { misspellings = [], mistakes } = value as AdapterFeatures;
    expect(misspellings.map(({ name, intended }) => `${name} ${intended}`)).toEqual(expected);
    expect(mistakes).toBeUndefined();
  }
});
