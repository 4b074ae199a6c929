import { killCliProcesses, startCliProcess } from '../../support/cli/cli-process.js';
import { SHELF, useServices } from '../../support/examples/compared-services.js';
import { MISSING_NATS_SERVER, startJetStream } from '../../support/nats/jetstream.js';

const { touchstone, testWith } = useServices('simulated', MISSING_NATS_SERVER);
afterAll(killCliProcesses);

testWith(SHELF)('workers divide the trials of a suite, and give the verdicts of one job', async () => {
  const servers = await startJetStream();
  try {
    await startCliProcess(['worker', servers.url, '--jobs', '2', '--system', SHELF]).waitFor(/Waiting for jobs/);
    async function listVerdicts(...flags: string[]) {
      const [code, text] = await touchstone('conform', SHELF, '--config', 'mode=lost-rating', ...flags);
      return [
        code,
        text.match(/\d+ (?:pass|fail|unknown|broken) compare \S+ \+ [^\s,]+/g)?.sort(),
        text.match(/\d+ findings? in \S+/g),
      ];
    }
    const local = await listVerdicts('--jobs', '1');
    expect(local).toEqual([
      1,
      expect.arrayContaining([expect.stringContaining('fail compare rate + rate')]),
      ['1 finding in stars.value:'],
    ]);
    expect(await listVerdicts('--workers', servers.url)).toEqual(local);
  } finally {
    await servers.stop();
  }
});
