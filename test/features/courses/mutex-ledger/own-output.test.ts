import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkAssignmentOutput } from '../../../campaigns/outputs.js';
import { runCli } from '../../../support/cli/run-cli.js';

const folder = mkdtempSync(join(tmpdir(), 'ledger-output-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(['print blockchain 1', 'print balance table 1', 'balance 1'])(
  '"%s" shows the transfer that another client has just made',
  async (query) => {
    const script = `transfer 1 3 2\ntransfer 2 1 5\n${query}\n`;
    const file = join(folder, 'script.txt');
    writeFileSync(file, script);
    const { out } = await runCli(['run', '--system', 'mutex-ledger', '--input', file, '--sim', '--out', folder]);
    expect(checkAssignmentOutput('mutex-ledger', script, out).verdict).toBe('pass');
  },
);
