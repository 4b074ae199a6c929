import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Returns an empty folder whose files can import this checkout as `touchstone`, and its packages. */
export function useNodeProject(): string {
  const top = mkdtempSync(join(tmpdir(), 'node-project-'));
  const project = join(top, 'project');
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(top, 'node_modules'));
  mkdirSync(join(project, 'node_modules'), { recursive: true });
  symlinkSync(PACKAGE_ROOT, join(project, 'node_modules', 'touchstone'));
  afterAll(() => {
    discardPooledProcesses();
    rmSync(top, { recursive: true });
  });
  return project;
}
