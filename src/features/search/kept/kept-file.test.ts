import { readFileSync } from 'node:fs';
import { inTempDir } from '../../../../test/campaigns/temp-dir.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import { addCommandSecrets, resetSecrets } from '../../../support/secrets/redact.js';
import { openKeptFailures, writeKeptFailure } from './kept-file.js';

afterEach(resetSecrets);

test('a later search with the same command opens a kept failure that lacks its password', () =>
  inTempDir(async (folder) => {
    const command = ['node', '--password', 'marmalade42'];
    const text = JSON.stringify({ scenario: 'echo', system: 'echo', nodes: { run: { command } }, workload: {} });
    const searched = parseScenario(text, 'echo.yaml', SCENARIO_CONTEXT);
    addCommandSecrets(command);
    const file = writeKeptFailure(searched, { rule: 'protocol/died', nearby: 1 }, 'a node exited', folder);
    expect(readFileSync(file, 'utf8')).not.toContain('marmalade');
    resetSecrets();
    expect(openKeptFailures(searched, folder)).toMatchObject([{ name: 'echo' }]);
  }));
