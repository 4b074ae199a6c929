import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { FINDING_FOLDER, protocolCommand } from '../../../bench/finding/protocols.js';
import { runCli } from '../../support/cli/run-cli.js';

const WITNESSES = join(FINDING_FOLDER, 'witnesses');
const out = mkdtempSync(join(tmpdir(), 'touchstone-witnesses-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

const cases = readdirSync(WITNESSES).flatMap((name) =>
  readdirSync(join(WITNESSES, name)).map((file) => [name, basename(file, '.yaml')] as const),
);

test.each(cases)(
  'the witness of %s/%s fails with the bug and passes without it',
  async (name, bug) => {
    const run = (...flags: string[]) => {
      const node = protocolCommand(name, ...flags)
        .map((word) => `"${word}"`)
        .join(' ');
      return runCli([
        'run',
        join(WITNESSES, name, `${bug}.yaml`),
        '--node',
        node,
        '--transport',
        'stdio',
        '--out',
        out,
      ]);
    };
    expect(await run('--bug', bug)).toMatchObject({ code: 1 });
    expect(await run()).toMatchObject({ code: 0 });
  },
  120_000,
);
