import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { fillCacheFolder, findCacheRoot, locateCacheFolder, pruneCache } from '../../../support/files/user-cache.js';

/** The default for how many folders of one kind the cache keeps. */
const MAX_FOLDERS = 64;

/** Returns the folder that the user's cache has for `key`, after calling `fill` if it is missing or damaged. */
export function findCachedFolder(
  kind: string,
  key: unknown,
  fill: (folder: string) => void,
  maxFolders = MAX_FOLDERS,
): string {
  const root = requireCacheRoot();
  const folder = locateCacheFolder(root, kind, key);
  fillCacheFolder(folder, (partial) => {
    pruneCache(root, kind, maxFolders);
    fill(partial);
  });
  return folder;
}

function requireCacheRoot(): string {
  const root = findCacheRoot();
  if (root !== undefined) return root;
  throw new NotSimulableError(
    'the native simulator cannot create its cache. Set XDG_CACHE_HOME to a folder that you own.',
  );
}
