import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

/** Tests run mutants of the sources as they are now. One that cannot be built is named here, and its own tests fail. */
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

/** Whether no source, and no folder of them, has changed since all were built. */
function areBuilt(rootDir: string): boolean {
  const built = statSync(join(rootDir, 'dist/mutants/built'), { throwIfNoEntry: false });
  const sources = join(rootDir, 'src');
  const all = ['.', ...readdirSync(sources, { recursive: true, encoding: 'utf8' })];
  return built !== undefined && all.every((path) => statSync(join(sources, path)).mtimeMs < built.mtimeMs);
}
