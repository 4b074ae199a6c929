import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

/** Rebuilds the mutants if a source changed. A mutant that fails to build is reported here, and its tests fail. */
export default function buildMutants({ rootDir }: { rootDir: string }): void {
  if (areBuilt(rootDir)) return;
  const { outputFiles } = buildSync({
    absWorkingDir: rootDir,
    entryPoints: ['tools/build/mutants.ts'],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    write: false,
  });
  const stdio = ['pipe', 'inherit', 'inherit'] as const;
  spawnSync(process.execPath, ['--input-type=module'], {
    cwd: rootDir,
    input: outputFiles[0]!.text,
    stdio: [...stdio],
  });
}

/** True if no file or folder in src/ has changed since the last complete build of the mutants. */
function areBuilt(rootDir: string): boolean {
  const built = statSync(join(rootDir, 'dist/mutants/built'), { throwIfNoEntry: false });
  const sources = join(rootDir, 'src');
  const all = ['.', ...readdirSync(sources, { recursive: true, encoding: 'utf8' })];
  return built !== undefined && all.every((path) => statSync(join(sources, path)).mtimeMs < built.mtimeMs);
}
