/** Edge scenarios are derived, not shipped. A command that runs one saves it in its output directory, so that reports can name its lines. */

import { join } from 'node:path';
import { SYSTEMS } from '../banks/registry.js';
import { systemReference } from '../run/open-system.js';
import type { EdgeOptions } from '../scenario/edges/basis.js';
import { deriveEdgeScenarios, isEdgeName } from '../scenario/edges/derive-edges.js';
import { formatScenarioYaml } from '../scenario/yaml/writer.js';
import type { System } from '../system/system.js';
import { parseSettings } from './options/deployment-settings.js';
import type { RunRequest } from './options/run-request.js';
import { ensureOutputFile } from './reports/output-kinds.js';
import { writeOutputFile } from './reports/output-paths.js';

export type EdgeRequest = Partial<Pick<RunRequest, 'out' | 'sim' | 'config'>>;

export interface EdgeFile {
  system: string;
  name: string;
  title: string;
  /** Its path, once it is saved. */
  file: string;
  text: string;
}

export function edgeOptionsOf({ sim, config = [] }: EdgeRequest): EdgeOptions {
  return { isSimulated: sim, config: Object.fromEntries(config.flatMap(parseSettings)) };
}

export function listEdgeFiles(system: System, request: EdgeRequest = {}): EdgeFile[] {
  const folder = join(request.out ?? 'runs', 'edges', system.name);
  const options = edgeOptionsOf(request);
  return deriveEdgeScenarios(system, options).map(({ name, comment, document: { scenario: title, ...keys } }) => ({
    system: system.name,
    name,
    title,
    file: join(folder, `${name}.yaml`),
    text: formatScenarioYaml({ scenario: title, system: systemReference(system, folder), ...keys }, [comment]),
  }));
}

/** Returns `SYSTEM/NAME` for each edge scenario of the built-in systems. */
export function listBundledEdgeNames(): string[] {
  return Object.values(SYSTEMS).flatMap((system) =>
    deriveEdgeScenarios(system).map(({ name }) => `${system.name}/${name}`),
  );
}

/** Returns the edge scenarios that `NAME` or `SYSTEM/NAME` stands for: those of `own`, or else of the built-in systems. */
export function findEdgeFiles(argument: string, own: System | undefined, request: EdgeRequest): EdgeFile[] {
  const [name, owner] = argument.split('/').reverse();
  if (!isEdgeName(name)) return [];
  const systems = Object.values(SYSTEMS).filter((one) => owner === undefined || one.name === owner);
  return (own === undefined ? systems : [own])
    .flatMap((system) => listEdgeFiles(system, request))
    .filter((edge) => edge.name === name);
}

/** Returns its path. Throws UsageError. */
export function saveEdgeFile({ file, text }: EdgeFile): string {
  ensureOutputFile('--out', file, 'scenario');
  writeOutputFile('--out', file, text);
  return file;
}
