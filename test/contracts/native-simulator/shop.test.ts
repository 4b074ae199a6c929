import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { openSystemFile } from '../../../src/engine/run/open-system.js';
import { discardPooledProcesses } from '../../../src/runtime/hosts/sim/lockstep/pool.js';
import { findMissingServer } from '../../../src/runtime/members/requirements.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { sample } from '../../support/sample.js';

const SHOP = join(PACKAGE_ROOT, 'examples', 'shop');
const system = join(SHOP, 'system.yaml');
const testShop = sample(
  test.skip,
  testUnlessMissing(probeNativeLink(), findMissingServer(openSystemFile(system).cluster!)),
);

let folder: string;
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'shop-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterAll(discardPooledProcesses);

const VERDICTS = {
  none: /^PASS/,
  race: /^FAIL +sales\/miscounted/,
  'no-idempotency': /^FAIL +set\/duplicate/,
  'lost-event': /^FAIL +set\/lost/,
};

for (const [bug, verdict] of Object.entries(VERDICTS))
  testShop(`the shop gets its verdict with bug=${bug}`, async () => {
    const scenario = load(readFileSync(join(SHOP, 'scenarios', 'worker-outages.yaml'), 'utf8')) as object;
    const file = join(folder, `${bug}.yaml`);
    writeFileSync(file, JSON.stringify({ ...scenario, system, config: { bug } }));
    const { out, err } = await runCli(['run', file, '--sim', '--out', folder]);
    expect(out + err).toMatch(verdict);
  });
