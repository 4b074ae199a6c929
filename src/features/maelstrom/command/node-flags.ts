import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { parseIntegerFlag } from '../../../app/options/numbers.js';
import { UsageError } from '../../../app/usage-error.js';
import { ID_PATTERN } from '../../../history/event.js';
import { MAX_SCENARIO_NODES } from '../../../scenario/schema/nodes.js';
import { findFolderContaining } from '../../../support/package-root.js';
import { findMissingScript, NOT_ON_PATH, whyNotRunnable } from '../../../support/processes/executable-check.js';
import { decodeLossily, normalizeNewlines } from '../../../support/text/plain-text.js';
import type { MaelstromFlags } from './test-flags.js';

const DEFAULT_NODE_IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Returns the keys of a scenario's `nodes` that say which nodes there are. Throws UsageError. */
export function parseNodeFlags({
  nodeCount,
  nodes,
  node = [],
  nodesFile,
}: MaelstromFlags): { count: number } | { ids: string[] } {
  if (nodeCount !== undefined) {
    const count = parseIntegerFlag('--node-count', nodeCount, 1);
    if (count <= MAX_SCENARIO_NODES) return { count };
    throw new UsageError(`--node-count must be at most ${MAX_SCENARIO_NODES}, but got ${count}.`);
  }
  if (nodes === undefined && nodesFile === undefined && node.length === 0) return { ids: DEFAULT_NODE_IDS };
  const ids = [...(nodesFile === undefined ? [] : readLines(nodesFile)), ...(nodes?.split(',') ?? []), ...node]
    .map((id) => id.trim())
    .filter((id) => id !== '');
  if (ids.length === 0) throw new UsageError('the list of nodes is empty. Pass ids, as in --nodes n1,n2,n3.');
  const invalid = ids.find((id) => !ID_PATTERN.test(id));
  if (invalid === undefined) return { ids };
  const hint = node.includes(invalid)
    ? " As in Maelstrom, --node takes an id. Pass the node's program with --bin."
    : '';
  throw new UsageError(
    `"${invalid}" is not a valid node id. Use up to 32 lower-case letters, digits and hyphens, starting with a letter.${hint}`,
  );
}

function readLines(file: string): string[] {
  try {
    return normalizeNewlines(decodeLossily(readFileSync(file))).split('\n');
  } catch (error) {
    throw new UsageError(`--nodes-file cannot read ${file} (${(error as NodeJS.ErrnoException).code}).`);
  }
}

/** Returns the command of a node. Throws UsageError if it cannot be started. */
export function parseBinFlag(bin: string | undefined, args: readonly string[]): string[] {
  if (bin === undefined || bin === '')
    throw new UsageError('--bin is required. Pass the executable that runs a node, as in --bin ./node.py.');
  if (isGoPackage(bin)) return ['go', 'run', ...locateGoPackage(bin), ...args];
  if (bin.includes('/') && isFolder(bin))
    throw new UsageError(
      `--bin ${bin} is a folder without Go files. Pass an executable, or the folder that has func main.`,
    );
  // Maelstrom takes a bare name for a file in the current directory. Only if there is none is PATH searched.
  const program = !bin.includes('/') && existsSync(bin) ? `./${bin}` : bin;
  const why = whyNotRunnable(program);
  if (why !== undefined) {
    const hint = /\s/.test(bin) && !existsSync(bin) ? ' Pass the arguments of a program outside the quotes.' : '';
    const isMissing = why === NOT_ON_PATH;
    throw new UsageError(`--bin ${bin} ${isMissing ? 'is neither in this directory nor on PATH' : why}.${hint}`);
  }
  const script = findMissingScript([program, ...args]);
  if (script !== undefined) throw new UsageError(`--bin ${bin}: the script ${script} does not exist.`);
  return [program, ...args];
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

function isGoPackage(path: string): boolean {
  return isFolder(path) && readdirSync(path).some((name) => name.endsWith('.go'));
}

/** Returns the arguments of `go run` for a package. Go takes a folder only from the module of the current directory. */
function locateGoPackage(folder: string): string[] {
  if (whyNotRunnable('go') !== undefined)
    throw new UsageError(`--bin ${folder} is a Go package, but go ${NOT_ON_PATH}. Install Go, or add it to PATH.`);
  const [own, current] = [folder, '.'].map((path) => findFolderContaining('go.mod', resolve(path)));
  // Without a module, Go takes only a list of files.
  if (own === undefined)
    return [
      '-C',
      folder,
      ...readdirSync(folder)
        .filter((name) => /(?<!_test)\.go$/.test(name))
        .sort(),
    ];
  const path = relative('.', folder) || '.';
  return own === current ? [/^\.\.?(\/|$)/.test(path) ? path : `./${path}`] : ['-C', folder, '.'];
}
