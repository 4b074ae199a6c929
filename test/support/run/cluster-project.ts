import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../cli/run-cli.js';

export interface ClusterProject {
  members: object;
  /** Further keys of the system file. */
  system?: object;
  scenario: object;
  /** Executable files, by path. */
  files?: Record<string, string>;
}

/** Runs the command line on a copy of testdata/members within `parent`. The output has no line breaks. */
export async function runClusterProject(
  parent: string,
  { members, system, scenario, files }: ClusterProject,
): Promise<{ code: number; output: string; folder: string }> {
  const folder = mkdtempSync(join(parent, 'project-'));
  cpSync(join(PACKAGE_ROOT, 'test/contracts/testdata/members'), folder, { recursive: true });
  const texts = {
    'system.yaml': JSON.stringify({ name: 'store', extends: 'g-set', adapter: './adapter.mjs', members, ...system }),
    'scenario.yaml': JSON.stringify({
      system: './system.yaml',
      limits: { timeout: '30s', quiet: '50ms' },
      ...scenario,
    }),
    ...files,
  };
  for (const [path, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  }
  const { code, out, err } = await runCli(['run', join(folder, 'scenario.yaml'), '--out', join(folder, 'runs')]);
  return { code, output: (out + err).replace(/\s+/g, ' '), folder };
}
