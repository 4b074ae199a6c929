import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';

import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';
import { runProject } from '../../../support/verdicts/project.js';

skipConfirmations();

const testNatively = testUnlessMissing(probeNativeLink());

const SERVER = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/silent-counter.cjs');

for (const [name, delay, keys, code] of [
  ['never answers three requests', 0, {}, 1],
  ['answers them after 20 s', 20, {}, 0],
  ['answers them after the timeout', 20, { limits: { timeout: '2s' } }, 3],
  ['never answers them, after a pause', 0, { faults: [{ at: '0ms', for: '1ms', pause: 'n1' }] }, 3],
] as const)
  testNatively(`a member that ${name} gives exit code ${code}`, async () => {
    const result = await runProject({
      system: {
        name: 'counter',
        operations: { add: { http: 'POST /add' }, read: { http: 'GET /value' } },
        finalRead: 'read',
        checks: ['./rules.mjs'],
        members: { command: `node ${SERVER} ${delay}`, ports: ['http'], env: { PORT: '{port.http}' } },
      },
      rules: {
        'rules.mjs':
          "export default { always: { 'not negative': ({ result }) => result && assert(result.body.value >= 0) } };",
      },
      scenario: { workload: { clients: 1, operations: 80 }, ...Object(keys) },
    });
    expect([result.code, result.violated]).toEqual([code, code === 1 ? ['progress/unanswered'] : []]);
  });
