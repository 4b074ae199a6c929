import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SystemSpec } from '../history/header.js';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** Reads a system's machine-readable contract, specs/<system>/spec.json, from this installation. */
export function readSystemSpec(system: string): SystemSpec {
  return JSON.parse(readSpecFile(`specs/${system}/spec.json`)) as SystemSpec;
}

/** Reads a file of this installation, given by its path in the package. */
export function readSpecFile(path: string): string {
  return readFileSync(join(PACKAGE_ROOT, path), 'utf8');
}
