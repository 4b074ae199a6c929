import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { SourceMutation } from './sample.js';

/**
 * Whether a copy of the project compiles with the mutated file. A mutation that does not compile counts as detected.
 */
export function mutantCompiles({ file, text }: Pick<SourceMutation, 'file' | 'text'>): boolean {
  const copy = mkdtempSync(join(tmpdir(), 'touchstone-mutation-'));
  try {
    for (const part of ['src', 'checkers', 'bench', 'test', 'tools', 'specs', 'package.json', 'tsconfig.json'])
      cpSync(join(PACKAGE_ROOT, part), join(copy, part), { recursive: true });
    symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(copy, 'node_modules'));
    writeFileSync(join(copy, file), text);
    const compiler = join(PACKAGE_ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
    return spawnSync(process.execPath, [compiler, '--noEmit', '-p', copy], { stdio: 'ignore' }).status === 0;
  } finally {
    rmSync(copy, { recursive: true });
  }
}
