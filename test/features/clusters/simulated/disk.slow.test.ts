import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { buildStore, createPowerLosses, writeStoreScenario, writeStoreSystem } from '../../../support/disk/stores.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

/** What the simulated disk does to members: it accuses no correct log, and exposes the textbook bugs. */

const missing = probeNativeLink();
const testNatively = testUnlessMissing(missing);
const parent = mkdtempSync(join(tmpdir(), 'simulated-disks-'));
skipConfirmations();
afterAll(() => rmSync(parent, { recursive: true, force: true }));

let logs: string | undefined;
const systemOf = (style: string) => writeStoreSystem(parent, `${(logs ??= buildStore(parent, 'logs'))} ${style}`);

async function touchstone(...args: string[]): Promise<string> {
  const { out, err } = await runCli([...args, '--out', join(parent, 'runs')]);
  return (out + err).replace(/\s+/g, ' ');
}

const run = (system: string, fields: object, seed = 1) =>
  touchstone('run', writeStoreScenario(parent, system, fields), '--sim', '--seed', `${seed}`);

const add = (element: number) => ({ client: `c${element}`, at: 'n0', do: { add: { element } } });
const READ = { client: 'c9', at: 'n0', do: 'read' };
const POWER_LOSS = [{ fault: { for: '10ms', 'power-loss': 'n0' } }, { wait: '1s' }];
const during = (kind: string) => [{ fault: { for: '20ms', [kind]: 'n0' } }, add(2), { wait: '2s' }];

const FAILED_SYNC = { steps: [add(1), ...during('failed-sync'), READ, ...POWER_LOSS] };
const CRASH_BEFORE_SYNC = {
  steps: [
    add(1),
    { fault: { when: { disk: 'write' }, for: '10ms', crash: 'n0' } },
    add(2),
    { wait: '1s' },
    READ,
    ...POWER_LOSS,
  ],
};
const manyPowerLosses = (tears: boolean) => ({
  workload: { clients: 2, think: '20ms', duration: '2s', calm: 'all' },
  limits: { timeout: '100ms' },
  faults: createPowerLosses(16, 2, { tears }),
});
const duringFirstStart = (disk: string) => ({
  steps: [add(1), READ],
  faults: [{ when: { disk, startup: true, nth: 1 }, for: '10ms', 'power-loss': 'n0' }],
});

const CASES: [name: string, style: string, scenario: object, expected: RegExp][] = [
  ['storing the same bytes after a restart makes a page dirty', 'mmap', FAILED_SYNC, /^PASS/],
  ['storing them at once does too', 'mmap-again', FAILED_SYNC, /^PASS/],
  ['msync without a store does not', 'mmap-retry', FAILED_SYNC, /^FAIL set\/lost/],
  [
    'nor does a restart, and the report shows the failed sync',
    'mmap-trusting',
    FAILED_SYNC,
    /^FAIL set\/lost.*fails to sync log \(EIO\), which leaves 4,096 bytes only in the page cache.*loses 4,096 unsynced bytes/,
  ],
  ['syncfs covers what an earlier process wrote', 'syncfs-trusting', CRASH_BEFORE_SYNC, /^PASS/],
  ['a failed sync excuses an exit', 'append', FAILED_SYNC, /^PASS/],
  [
    'it does not excuse a segmentation fault',
    'segfault',
    FAILED_SYNC,
    /^FAIL protocol\/died.*SIGSEGV.*fails to sync log/,
  ],
  [
    'a repeated error is quoted',
    'complaint',
    FAILED_SYNC,
    /^FAIL set\/lost.*n0 prints: attempt 0: cannot sync the log \[7 times/,
  ],
  [
    'the report shows a full disk',
    'unsynced-aio',
    { steps: [add(1), ...during('disk-full'), ...POWER_LOSS] },
    /^FAIL set\/lost.*finds its disk full/,
  ],
  ['a power loss undoes unsynced AIO', 'unsynced-aio', { steps: [add(1), ...POWER_LOSS] }, /^FAIL set\/lost/],
  ['pages reach the disk in any order', 'commit-one-sync', manyPowerLosses(false), /^FAIL set\/unexpected/],
  ['a file that grew may end in zeros', 'no-checksum', manyPowerLosses(true), /^FAIL set\/unexpected/],
  [
    'the writes of the first start can be lost',
    'unsynced-identity',
    { steps: [...POWER_LOSS, add(1)] },
    /^FAIL protocol\/died.*the identity is empty/,
  ],
  ['a synced file of the first start cannot', 'identity', { steps: [add(1), ...POWER_LOSS, add(2)] }, /^PASS/],
  [
    'power can fail during the first start',
    'identity',
    duringFirstStart('write'),
    /^FAIL protocol\/died.*the identity is empty/,
  ],
  ['a correct server then starts again', 'append', duringFirstStart('sync'), /^PASS.* 1 of 1 fault hit/],
  [
    'an assertion in the buffer of stdio is read',
    'buffered-assertion',
    { steps: [add(1)] },
    /^FAIL invariants\/assert/,
  ],
];

for (const [name, style, scenario, expected] of CASES)
  testNatively(name, async () => expect(await run(systemOf(style), scenario)).toMatch(expected));

// The campaign `power-losses` runs every correct style, and real stores.
for (const style of ['commit', 'rename', 'mmap'])
  testNatively(`a correct log passes many power losses: ${style}`, async () => {
    expect(await run(systemOf(style), manyPowerLosses(true))).toMatch(/^PASS/);
  });
