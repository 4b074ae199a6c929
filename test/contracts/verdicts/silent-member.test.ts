import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';
import { runProject } from '../../support/verdicts/project.js';

const testNatively = testUnlessMissing(probeNativeLink());

const SERVER = join(PACKAGE_ROOT, 'test/contracts/verdicts/testdata/silent-counter.cjs');

for (const [name, delay, limits, code] of [
  ['never answers two requests', 0, undefined, 1],
  ['answers them after 20 s', 20, undefined, 0],
  ['answers them after the timeout', 20, { timeout: '2s' }, 3],
] as const)
  testNatively(`without a fault, a member that ${name} gives exit code ${code}`, async () => {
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
      scenario: { workload: { clients: 1, operations: 80 }, limits },
    });
    expect([result.code, result.violated]).toEqual([code, code === 1 ? ['progress/unanswered'] : []]);
  });
