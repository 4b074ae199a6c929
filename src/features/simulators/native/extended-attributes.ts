import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { findNativeLink } from './build.js';

/** Gives the files of a rebuilt data folder their extended attributes. Node.js cannot, so a program of the link does. */
export function restoreExtendedAttributes(folder: string, disk: SimulatedDisk): void {
  const records = disk
    .listExtendedAttributes()
    .flatMap(({ path, name, value }) => [
      Buffer.from(`${join(folder, path)}\0`),
      Buffer.from(`${name}\0${value.length}\0`, 'latin1'),
      value,
    ]);
  if (records.length === 0) return;
  const program = join(dirname(findNativeLink()), 'set-attributes');
  const { status, stderr, error } = spawnSync(program, { input: Buffer.concat(records) });
  if (status !== 0)
    throw new NotSimulableError(`The simulator cannot restore extended attributes: ${error ?? stderr}`.trimEnd());
}
