import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { type FSWatcher, watch } from 'chokidar';
import { addWatchedPaths, createWatchedPaths, isWatchedPath, type WatchInputs } from './watched-files.js';

export interface FileChange {
  path: string;
  /** False if the file has the contents of its last change, as when a node's command builds it again. */
  isNew: boolean;
  /** Whether the command line leads to the file. Any other only looks like source code. */
  isNamed: boolean;
  /** As `Date.now()`. A change is reported later, perhaps after the round in which it happened. */
  changedAt: number;
}

export interface FileWatcher {
  /** Finds the files again, because an edit may have added an import. Resolves when they are being watched. */
  refresh(): Promise<void>;
  close(): Promise<void>;
}

/** Saving takes an editor several operations, and "save all" several files. */
const QUIET_MS = 50;
const MAX_DEPTH = 8;

export function createFileWatcher(
  inputs: WatchInputs,
  outputs: readonly string[],
  onChanges: (changes: FileChange[]) => void,
  onError: (error: unknown) => void,
): FileWatcher {
  const paths = createWatchedPaths();
  const digests = new Map<string, string>();
  /** When each of the files that are not yet reported had its last event. */
  const pending = new Map<string, number>();
  let timer: NodeJS.Timeout | undefined;
  let current: { watcher: FSWatcher; size: number } | undefined;

  function flush(): void {
    const changes = [...pending].map(([path, noticedAt]) => {
      const before = digests.get(path);
      const { digest, changedAt = noticedAt } = examineFile(path);
      digests.set(path, digest);
      return { path, isNew: before !== digest, isNamed: paths.files.has(path), changedAt };
    });
    pending.clear();
    onChanges(changes);
  }

  function onEvent(event: string, path: string): void {
    if (event.endsWith('Dir') || !isWatchedPath(paths, outputs, path, false)) return;
    pending.set(path, Date.now());
    clearTimeout(timer);
    timer = setTimeout(flush, QUIET_MS);
  }

  return {
    async refresh() {
      addWatchedPaths(paths, inputs);
      const roots = [...paths.sourceFolders, ...paths.scenarioFolders, ...paths.files];
      if (roots.length === current?.size) return;
      const watcher = watch(roots, {
        ignored: (path, stats) => stats !== undefined && !isWatchedPath(paths, outputs, path, !stats.isFile()),
        ignoreInitial: true,
        ignorePermissionErrors: true,
        depth: MAX_DEPTH,
        // The wait for quiet already joins a removal with the file that replaces it.
        atomic: false,
      });
      watcher.on('all', onEvent).on('error', onError);
      // The watchers overlap, so that no change is lost.
      await new Promise<void>((resolve) => watcher.once('ready', resolve));
      await current?.watcher.close();
      current = { watcher, size: roots.length };
    },
    async close() {
      await current?.watcher.close();
      clearTimeout(timer);
    },
  };
}

function examineFile(path: string): { digest: string; changedAt?: number } {
  try {
    return { digest: createHash('sha256').update(readFileSync(path)).digest('hex'), changedAt: statSync(path).ctimeMs };
  } catch {
    return { digest: '' };
  }
}
