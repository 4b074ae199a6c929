import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { createTestDisk } from './test-disk.js';

/**
 * A model of the simulated disk that keeps whole copies instead of a journal: every state of the names since the last
 * sync, and every state of each file. A crash may leave any one state of the names, and of each
 * file the length of one state, with each sector from any state.
 */
interface ModelEntry {
  /** The possible contents after a crash, with the current contents last. A folder has only null. */
  states: (string | null)[];
}
type Names = Map<string, ModelEntry>;

const PATHS = ['a', 'b', 'c', 'a/x', 'a/y', 'b/x', 'a/x/z'];
const STEPS = 60;
const HANDLES = 3;
const SECTOR = 512;

/** Makes random calls, valid or not, and crashes. Returns the first difference from the model, or undefined. */
export function findModelMismatch(seed: number): string | undefined {
  const random = randomSequence(keyedRandom(seed, 'disk model', 'test'));
  const below = (limit: number) => integerIn(random(), 0, limit - 1);
  const { mount, crash, syncNow, read } = createTestDisk(seed);
  const root: ModelEntry = { states: [null] };
  let files = mount();
  let namings: Names[] = [new Map([['.', root]])];
  let handles: ModelEntry[] = [];

  const names = () => namings.at(-1)!;
  const textOf = (entry: ModelEntry | undefined) => entry?.states.at(-1);
  const isInFolder = (path: string) => textOf(names().get(posix.dirname(path))) === null;
  const isEmpty = (path: string) => ![...names().keys()].some((other) => other.startsWith(`${path}/`));
  const add = (path: string, text: string | null) => namings.push(new Map(names()).set(path, { states: [text] }));
  const without = (path: string) => [...names()].filter(([other]) => other !== path);

  /** Each returns the call on the disk, and its effect on the model if the call is valid. */
  const CALLS: Record<string, (path: string, handle: number) => [() => void, (() => void) | false]> = {
    open: (path, handle) => [
      () => files.open(handle, path),
      isInFolder(path) &&
        (() => {
          if (!names().has(path)) add(path, '');
          handles[handle] = names().get(path)!;
        }),
    ],
    openRoot: (_, handle) => [() => files.open(handle, '.'), () => Object.assign(handles, { [handle]: root })],
    mkdir: (path) => [() => files.mkdir(path), isInFolder(path) && !names().has(path) && (() => add(path, null))],
    remove: (path) => [
      () => files.remove(path),
      names().has(path) && isEmpty(path) && (() => namings.push(new Map(without(path)))),
    ],
    rename(from) {
      const to = PATHS[below(PATHS.length)]!;
      const source = textOf(names().get(from));
      const target = textOf(names().get(to));
      const canReplace = target === undefined || ((source === null) === (target === null) && isEmpty(to));
      const moved = (path: string) => (`${path}/`.startsWith(`${from}/`) ? to + path.slice(from.length) : path);
      const isValid =
        source !== undefined && isInFolder(to) && !to.startsWith(`${from}/`) && (from === to || canReplace);
      const rename = () =>
        from !== to && namings.push(new Map(without(to).map(([path, entry]) => [moved(path), entry])));
      return [() => files.rename(from, to), isValid && rename];
    },
    write(_, handle) {
      const text = textOf(handles[handle]);
      const at = [text?.length ?? 0, below(8), SECTOR - below(4)][below(3)]!;
      const data = String.fromCharCode(97 + below(26)).repeat(1 + below(6));
      const write = () => {
        for (let end = at + 1; end <= at + data.length; end++)
          if (end === at + data.length || end % SECTOR === 0)
            handles[handle]!.states.push(
              text!.slice(0, at).padEnd(at, '\0') + data.slice(0, end - at) + text!.slice(end),
            );
      };
      return [() => files.write(handle, at, Buffer.from(data)), typeof text === 'string' && write];
    },
    truncate(_, handle) {
      const text = textOf(handles[handle]);
      const length = below(10);
      const truncate = () => handles[handle]!.states.push(text!.slice(0, length).padEnd(length, '\0'));
      return [() => files.truncate(handle, length), typeof text === 'string' && truncate];
    },
    sync: (_, handle) => [() => syncNow(files, handle), handle in handles && (() => sync(handles[handle]!))],
  };

  /** Forgets the states in which the entry has other contents, another name or, as a folder, other entries. */
  function sync(entry: ModelEntry): void {
    entry.states = entry.states.slice(-1);
    const viewOf = (naming: Names) =>
      [...naming].filter(([path, other]) => other === entry || naming.get(posix.dirname(path)) === entry);
    const current = viewOf(names());
    if (current.length === 0) return;
    const differs = (naming: Names) =>
      viewOf(naming).length !== current.length || current.some(([path, other]) => naming.get(path) !== other);
    namings = namings.slice(namings.findLastIndex(differs) + 1);
  }

  function mayRemain(states: readonly (string | null)[], text: string | null): boolean {
    if (text === null) return states.includes(text);
    const hasSector = (at: number) =>
      states.some((state) => state?.padEnd(text.length, '\0').startsWith(text.slice(at, at + SECTOR), at));
    const hasLength = text.length === SECTOR || states.some((state) => state?.length === text.length);
    return hasLength && hasSector(0) && (text.length <= SECTOR || hasSector(SECTOR));
  }

  function crashAndCompare(): boolean {
    crash();
    const found = Object.entries(read());
    const isPossible = namings.some(
      (naming) =>
        naming.size === found.length + 1 &&
        found.every(([path, text]) => mayRemain(naming.get(path)?.states ?? [], text)),
    );
    namings = [new Map(found.map(([path, text]) => [path, { states: [text] }])).set('.', root)];
    [files, handles] = [mount(), []];
    return isPossible;
  }

  const choices = [
    'open',
    'open',
    'openRoot',
    'mkdir',
    'remove',
    'rename',
    'write',
    'write',
    'write',
    'truncate',
    'sync',
  ];
  for (let step = 1; step <= STEPS; step++) {
    const name = choices[below(choices.length)]!;
    const [call, effect] = CALLS[name]!(PATHS[below(below(2) === 0 ? 3 : PATHS.length)]!, below(HANDLES));
    if (throws(call) !== (effect === false)) return `step ${step}: ${name} was ${effect ? 'refused' : 'allowed'}`;
    if (effect) effect();
    const expected = Object.fromEntries(without('.').map(([path, entry]) => [path, textOf(entry)]));
    if (!isDeepStrictEqual(read(), expected)) return `step ${step}: ${name} left ${JSON.stringify(read())}`;
    if (below(15) === 0 && !crashAndCompare()) return `step ${step}: a crash left ${JSON.stringify(read())}`;
  }
  return undefined;
}

function throws(call: () => void): boolean {
  try {
    call();
    return false;
  } catch {
    return true;
  }
}
