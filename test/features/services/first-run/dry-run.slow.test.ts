import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { MEMORY_WALLET, useServices } from '../../../support/examples/compared-services.js';

const locate = (name: string) => join(PACKAGE_ROOT, `test/features/services/first-run/testdata/gateway/${name}.yaml`);
const BOOKINGS = join(PACKAGE_ROOT, 'examples/bookings/system.yaml');
const { out, testWith, conform } = useServices('simulated');

testWith(MEMORY_WALLET)('a dry run without a saved store says why it has no such list', async () => {
  expect(await conform(MEMORY_WALLET, '--dry-run')).toEqual([
    0,
    expect.stringContaining('The ignored data is not listed: without a saved store'),
  ]);
});

testWith(locate('system'))('an operation that did nothing gets its reply, the last error and advice', async () => {
  const [code, text] = await conform(locate('wrong-requests'), '--dry-run');
  expect(code).toBe(3);
  expect(text).toContain('lend 201 {} INCR loans');
  expect(text).toContain('"misspelled" did not succeed: 404 {} Check the path.');
  expect(text).toMatch(/"return" did not succeed: .*500.* n1 printed: TypeError: no loan to return \(server.js:\d+\)/);
  expect(text).toMatch(/"visit" stored nothing: 200 \{\} .*readOnly: true.* 3 operations did nothing/);
  expect(readFileSync(join(out, 'gateway-dry-run/n1.log'), 'utf8')).toContain('no loan to return');
});

testWith(locate('system'))('members that do not start break a dry run', async () => {
  expect(await conform(locate('health-check'), '--dry-run', '--config', 'mode=never-warm')).toEqual([
    4,
    expect.stringMatching(/The dry run is incomplete: .*must answer GET \/health \(ready\), but .* status 503/),
  ]);
});

testWith(locate('system'))('a suite prints the rows of a dry run before its first scenario', async () => {
  const [, text] = await conform(locate('without-given'), '--first', '1');
  expect(text).toMatch(/^operation reply wrote lend 201 \{\} INCR loans 1 pass compare lend \+ lend/);
});

test.each([
  [['mutex-ledger'], '--dry-run needs a system file with "members"'],
  [[BOOKINGS, '--baseline', 'known.txt'], '--baseline cannot be combined with --dry-run'],
])('rejects a dry run of %s', async (args, message) => {
  expect(await runCli(['conform', ...args, '--dry-run'])).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
});

testWith(BOOKINGS)('a dry run works with an adapter and without a store', async () => {
  const members = { command: 'echo up; exec sleep 1000', ready: 'up' };
  const system = join(out, 'adapted.yaml');
  writeFileSync(join(out, 'adapter.mjs'), 'export default { open() {}, invoke: async () => ({}) };');
  writeFileSync(
    system,
    JSON.stringify({ name: 'adapted', adapter: './adapter.mjs', operations: { ask: {} }, members }),
  );
  expect(await conform(system, '--dry-run')).toEqual([0, expect.stringContaining('A dry run gives no verdict')]);
});
