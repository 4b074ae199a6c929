import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { useServices } from '../../../support/examples/compared-services.js';

// What the unit tests of declared requests cannot show: that a scenario's settings reach the adapter, and how a limit ends a run.

const SYSTEM = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/real-replies/system.yaml');

describe.each(['simulated', 'real time'] as const)('%s', (host) => {
  const { out, testWith, touchstone } = useServices(host);
  const testService = testWith(SYSTEM);

  function run(operations: unknown[], fields: object = {}) {
    const file = join(out, 'scenario.yaml');
    const steps = operations.map((operation, i) => ({ client: 'c1', do: operation, as: `step-${i}` }));
    writeFileSync(file, JSON.stringify({ system: SYSTEM, steps, ...fields }));
    return touchstone('run', file);
  }

  testService('encodings, retries, keys and a Location work, and a secret header is not recorded', async () => {
    const secret = { client: 'c1', do: { read: { url: { from: 'create.headers.authorization' } } } };
    expect(await run(['gzip', 'bom', 'latin', 'warm', 'create', 'read'])).toEqual([0, expect.stringMatching(/^PASS/)]);
    const [code, text] = await run([], { steps: [{ client: 'c1', do: 'create' }, secret] });
    const history = readFileSync(/ history (\S+history\.jsonl)/.exec(text)![1], 'utf8');
    expect([code, history.includes('/notes/1'), history.includes('a-secret-token')]).toEqual([3, true, false]);
  });

  const [operation, limit] = host === 'simulated' ? ['tree', '64 levels'] : ['export', '1 MiB'];
  testService(`the reply to ${operation} leaves the run undecided, and the report names the limit`, async () => {
    const headline = new RegExp(`^UNKNOWN Touchstone cannot read a reply to "${operation}": [^"]* ${limit}`);
    expect(await run([operation])).toEqual([3, expect.stringMatching(headline)]);
  });

  if (host === 'real time') return;

  testService('a violation after an undeclared error shows the row to add', async () => {
    expect(await run(['buy'])).toEqual([1, expect.stringContaining(`add "errors: {'SOLD_OUT': refused}"`)]);
  });
});
