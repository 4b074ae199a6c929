import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { checkRecording } from './recorded-runs.js';

const SAMPLE = join(PACKAGE_ROOT, 'test/support/testdata/sample');

test('a recording gets its verdict, although the paths in it were replaced', async () => {
  const { code, text } = await checkRecording(SAMPLE, {
    command(folder) {
      const file = join(folder, 'scenario.yaml');
      const scenario = { scenario: `in ${folder}`, system: 'mutex-ledger', workload: { clients: 2, operations: 60 } };
      writeFileSync(file, JSON.stringify(scenario));
      return ['run', file, '--sim', '--seed', '1'];
    },
  });
  expect([code, text]).toEqual([0, expect.stringMatching(/^PASS/)]);
  expect(brotliDecompressSync(readFileSync(`${SAMPLE}.runs.br`)).toString()).toContain('in /recording');
});
