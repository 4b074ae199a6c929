import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/services/foreign-stores/testdata');

export const VISIT_SERVICE = `node ${TESTDATA}/service.cjs`;

/** Returns a command that forwards the member's port `db` to a port or a Unix socket. */
export const forwardTo = (target: number | string, listen = '{listen.db}') => `node forward.cjs ${listen} ${target}`;

/** Returns functions that test a service which writes to the group `db`, and cleans up after them. */
export function useStoreSystems() {
  const out = mkdtempSync(join(tmpdir(), 'store-systems-'));
  afterAll(() => rmSync(out, { recursive: true, force: true }));

  function writeFile(name: string, content: object): string {
    const path = join(mkdtempSync(join(out, 'case-')), name);
    writeFileSync(path, JSON.stringify(content));
    return path;
  }

  function writeSystem(db: object, members: object = {}): string {
    const files = { 'forward.cjs': readFileSync(join(TESTDATA, 'forward.cjs'), 'utf8') };
    return writeFile('system.yaml', {
      name: 'visits',
      operations: { visit: { http: 'POST /visit' } },
      limits: { patience: '1s' },
      members: {
        command: VISIT_SERVICE,
        ports: ['http'],
        env: { PORT: '{port.http}', STORE_URL: '{first db:{url}}' },
        groups: { db: { ports: ['db'], files, ...db } },
        ...members,
      },
    });
  }

  /** Returns the exit code, and the output on one line. */
  async function touchstone(...args: string[]): Promise<[number, string]> {
    const result = await runCli([...args, '--out', out]);
    return [result.code, (result.out + result.err).replace(/\s+/g, ' ')];
  }

  const visit = (client: string) => ({ client, at: 'n1', do: 'visit' });
  const writeSteps = (system: string) => writeFile('steps.yaml', { system, steps: [visit('c1')] });
  const writeTrials = (system: string) =>
    writeFile('trials.yaml', { system, trials: { races: [[visit('c1'), visit('c2')]], wait: '100ms' } });
  return { writeSystem, writeSteps, writeTrials, touchstone };
}
