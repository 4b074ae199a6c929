import { integerIn, keyedRandom } from '../../../src/hosts/node-api/random.js';
import { createTestDisk } from './test-disk.js';

/** Ways to save state through a temporary file. The first is correct, and each of the others omits a sync. */
export type SaveStyle = 'renames' | 'renames-without-file-sync' | 'renames-without-folder-sync';

const INCARNATIONS = 3;
const FILE = 3;
const FOLDER = 4;

/**
 * Saves a counter again and again, and crashes at random calls. Some syncs fail, and that save is then not acknowledged.
 * Returns a description of the first crash that lost an acknowledged save, or undefined if there was none.
 */
export function findLostSave(style: SaveStyle, seed: number): string | undefined {
  const { disk, mount, syncNow, read } = createTestDisk(seed);
  disk.faults.fail = 0.1;
  let attempted = 0;
  let acknowledged = 0;
  for (let incarnation = 1; incarnation <= INCARNATIONS; incarnation++) {
    const files = mount(integerIn(keyedRandom(seed, 'calls', 'test')(incarnation), 0, 20));
    files.open(FOLDER, '.');
    while (files.isAlive()) {
      files.open(FILE, 'state.tmp');
      files.truncate(FILE, 0);
      files.write(FILE, 0, Buffer.from(`[${++attempted}]`));
      if (style !== 'renames-without-file-sync' && !syncNow(files, FILE)) continue;
      files.rename('state.tmp', 'state');
      if (style === 'renames-without-folder-sync' ? files.isAlive() : syncNow(files, FOLDER)) acknowledged = attempted;
    }
    const { state = '[0]' } = read();
    const saved = Number(/^\[(\d+)\]$/.exec(state ?? '')?.[1]);
    if (!(saved >= acknowledged)) return `save ${acknowledged} was acknowledged, but the file holds "${state}"`;
  }
  return undefined;
}
