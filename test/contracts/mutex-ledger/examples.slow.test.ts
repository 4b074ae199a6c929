import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import type { HostChoice } from '../../../src/app/run/host-choice.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { buildGoNode, testWithLanguages } from '../../support/examples/languages.js';

// Runs the example nodes in other languages, which were written from the specs alone. They are real processes, so these
// tests take a few seconds.

let out: string;
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'touchstone-examples-'));
});
afterAll(() => rmSync(out, { recursive: true }));

const open = (file: string) => openScenario(join(PACKAGE_ROOT, 'scenarios', file));
const contention = () => open('mutex-ledger/reference-contention.yaml');

describe('the Python node', () => {
  testWithLanguages('python')('interoperates with reference nodes', async () => {
    expect(await runAndSummarize(open('harness/example-python-node.yaml'))).toEqual(CLEAN_RUN);
  });

  testWithLanguages('python')('without evidence causes no violation, and the other checkers still decide', async () => {
    expect(await runAndSummarize(open('harness/example-without-evidence.yaml'))).toEqual({
      ...CLEAN_RUN,
      undecided: ['mutual-exclusion', 'lamport-clock'],
    });
  });

  testWithLanguages('python')('with a planted bug violates the expected rules', async () => {
    expect(await runAndSummarize(open('harness/example-planted-bug.yaml'))).toEqual({
      ...CLEAN_RUN,
      rules: ['exactly-once/everywhere', 'mutual-exclusion/physical-overlap', 'replica-agreement/fork'],
    });
  });
});

describe('the Go node', () => {
  testWithLanguages('go')('passes as a cluster of three, on a broker and in the simulator', async () => {
    buildGoNode();
    const nodes = withNodeCommand(contention(), ['examples/mutex-ledger/go/mutex-ledger']);
    expect(await runAndSummarize(nodes)).toEqual(CLEAN_RUN);
    expect(await runAndSummarize(nodes, { kind: 'sim' })).toEqual(CLEAN_RUN);
  });

  testWithLanguages('python', 'go')('interoperates with a Python node and a reference node', async () => {
    buildGoNode();
    expect(await runAndSummarize(open('harness/example-three-languages.yaml'))).toEqual(CLEAN_RUN);
  });
});

const CLEAN_RUN = { broken: undefined, rules: [], undecided: [], unmet: [], asExpected: true };

async function runAndSummarize(scenario: Scenario, host: HostChoice = { kind: 'nats', broker: 'embedded' }) {
  const result = await runScenario(scenario, { host, out });
  const { broken, checks, unmet, asExpected } = result;
  const undecided = checks.filter(({ verdict }) => verdict === 'unknown').map(({ checker }) => checker);
  return { broken, rules: violatedRules(checks), undecided, unmet, asExpected };
}
