import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { compiledEntry, PACKAGE_ROOT } from '../../src/support/package-root.js';
import { CAMPAIGNS } from './registry.js';
import { runCampaignBatch } from './run-batch.js';

afterAll(discardPooledProcesses);

test.each(Object.entries(CAMPAIGNS))('the short case of %s finds no problem', async (_, campaign) => {
  if ('test' in campaign.shortCase) {
    expect(existsSync(join(PACKAGE_ROOT, campaign.shortCase.test))).toBe(true);
    expect(campaign.cases()).not.toEqual([]);
    return;
  }
  const { name, seeds } = campaign.shortCase;
  expect(campaign.cases()).toContain(name);
  const tally = await runCampaignBatch(campaign, name, 1, seeds);
  expect(tally.runs).toBeGreaterThan(0);
  expect(campaign.findProblems(name, tally)).toEqual([]);
  expect((await campaign.analyze?.(name, tally))?.problems ?? []).toEqual([]);
});

test('the command runs the cases that it selects on workers', () => {
  const args = ['banks-and-queues', '--only', 'queue', '--seeds', '20', '--first-seed', '1', '--jobs', '1'];
  const ended = spawnSync(process.execPath, [compiledEntry('test/campaigns/main.ts'), ...args], { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 0, stdout: expect.stringMatching(/^queue: 20 of 20 pass\n\n20 runs/) });
});
