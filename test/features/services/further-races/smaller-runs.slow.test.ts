import { join } from 'node:path';
import { runCli } from '../../../support/cli/run-cli.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { MISSING_NATS_SERVER } from '../../../support/nats/jetstream.js';
import { TESTDATA, useServiceRuns } from './run-service.js';

const { createScratchFolder } = useServiceRuns();

// At its full size, this seed's workload leaves causal-order too many choices.
testUnlessMissing(probeNativeLink(), MISSING_NATS_SERVER)(
  'a generated workload leaves no correct service undecided',
  async () => {
    const flags = ['--sim', '--jobs', '1', '--first-seed', '3', '--seeds', '1', '--out', createScratchFolder()];
    const result = await runCli(['explore', join(TESTDATA, 'nats-services/locked-wallet.yaml'), ...flags]);
    expect(result).toMatchObject({ code: 0, out: expect.stringContaining('pass on 1 of 1 seed') });
  },
);
