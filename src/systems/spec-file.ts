import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SystemSpec } from '../history/header.js';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** Reads a system's machine-readable contract, specs/<system>/spec.json, from this installation. */
export function readSystemSpec(system: string): SystemSpec {
  return JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs', system, 'spec.json'), 'utf8')) as SystemSpec;
}
