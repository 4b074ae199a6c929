import { MODULE_WORKING_FOLDER } from '../file-system.js';
import { ADDED_GO_FILES } from './overlay-files.js';

/**
 * Derives an overlay for `go build` from the user's own standard library. Every edit stays on an existing line, so that
 * the line numbers in stack traces remain true.
 */

/** The standard library is not as an edit expects. Leaving the edit out would silently explore less. */
export class OverlayError extends Error {
  override name = 'OverlayError';
}

interface Edit {
  pattern: RegExp;
  replace: (...groups: string[]) => string;
}

/**
 * Returns the changed and added files, by their path in GOROOT/src. `read` returns undefined for a file that does not
 * exist. Throws OverlayError.
 */
export function deriveOverlay(read: (path: string) => string | undefined): Record<string, string> {
  const edited = Object.entries(listEdits()).map(([path, edits]) => {
    let text = read(path);
    if (text === undefined) throw new OverlayError(`${path} is missing`);
    for (const { pattern, replace } of edits) {
      if (text.search(pattern) < 0) throw new OverlayError(`${path} has no match for ${pattern}`);
      text = text.replace(pattern, replace);
    }
    return [path, addImports(text)];
  });
  return { ...Object.fromEntries(edited), ...ADDED_GO_FILES };
}

function listEdits(): Record<string, Edit[]> {
  const runtimePoint = 'TouchstonePoint(sys.GetCallerPC())';
  const caller = 'touchstoneSys.GetCallerPC()';
  const point = `touchstone.TouchstonePoint(${caller})`;
  const before = (receiver: string, ...names: string[]) => names.map((name) => atStart(receiver, name, point));
  const lock = (mutex: string, isShared: number) =>
    `touchstone.TouchstoneRequest(touchstoneUnsafe.Pointer(${mutex}), ${isShared}, ${caller}); defer touchstone.TouchstoneAcquire()`;
  const unlock = (mutex: string) => `defer touchstone.TouchstoneRelease(touchstoneUnsafe.Pointer(${mutex}), ${caller})`;
  const refuse = (receiver: string, name: string, why: string) =>
    atStart(receiver, name, `touchstone.TouchstoneRefuse("${why}")`);
  const atomicMethods = ['Load', 'Store', 'Swap', 'CompareAndSwap'];
  const mapMethods = [...atomicMethods, 'LoadOrStore', 'LoadAndDelete', 'Delete', 'Range'];
  return {
    'runtime/chan.go': [
      atStart('', 'chansend', 'TouchstonePoint(callerpc)'),
      ...['chanrecv1', 'chanrecv2', 'selectnbrecv', 'closechan'].map((name) => atStart('', name, runtimePoint)),
    ],
    'runtime/select.go': [atStart('', 'selectgo', runtimePoint)],
    'runtime/proc.go': [
      atStart('', 'Gosched', runtimePoint),
      atStart('', 'runqget', 'touchstoneShuffle(pp)'),
      // After a `go` statement, the new goroutine may run first.
      {
        pattern: /^(func newproc\(.*\n(?:\t.*\n|\n)*?\t\}\))\n\}/m,
        replace: (_, body) => `${body}; TouchstonePoint(pc)\n}`,
      },
    ],
    // On wasip1 this function waits by spinning, which starves stdin and the timers. No signal ever arrives.
    'runtime/sigqueue.go': [atStart('', 'signal_recv', 'timeSleep(1 << 62)')],
    'sync/mutex.go': [
      atStart('Mutex', 'Lock', lock('m', 0)),
      atStart('Mutex', 'Unlock', unlock('m')),
      ...before('Mutex', 'TryLock'),
    ],
    // An RWMutex has the address of the Mutex inside it, so another field identifies it.
    'sync/rwmutex.go': [
      ...['Lock', 'RLock'].map((name, isShared) => atStart('RWMutex', name, lock('&rw.writerSem', isShared))),
      ...['Unlock', 'RUnlock'].map((name) => atStart('RWMutex', name, unlock('&rw.writerSem'))),
    ],
    'sync/waitgroup.go': before('WaitGroup', 'Add', 'Done', 'Wait'),
    'sync/cond.go': before('Cond', 'Wait', 'Signal', 'Broadcast'),
    'sync/map.go': before('Map', ...mapMethods),
    'sync/atomic/value.go': before('Value', ...atomicMethods),
    // The methods of the other types call the functions below.
    'sync/atomic/type.go': before('Pointer\\[T\\]', ...atomicMethods),
    'sync/atomic/asm.s': [
      { pattern: new RegExp(`^TEXT ·(${ATOMIC_FUNCTION})\\(`, 'gm'), replace: (_, name) => `TEXT ·touchstone${name}(` },
    ],
    'sync/atomic/doc.go': [wrapAtomicFunctions(point)],
    'sync/atomic/doc_64.go': [wrapAtomicFunctions(point)],
    // A loop that polls the clock must let other goroutines run.
    'time/time.go': before('', 'Now', 'Since', 'Until'),
    'time/zoneinfo_wasip1.go': [
      { pattern: /(var platformZoneSources = \[\]string\{)\}/, replace: (_, head) => `${head}"/usr/share/zoneinfo/"}` },
    ],
    'os/executable_wasm.go': [atStart('', 'executable', `return "${MODULE_WORKING_FOLDER}/node", nil`)],
    // The profiler's goroutine would spin.
    'runtime/pprof/pprof.go': [refuse('', 'StartCPUProfile', 'it starts a CPU profile@')],
    'os/file.go': before('File', 'Write'),
    'os/file_posix.go': [
      ...before('File', 'Sync'),
      { pattern: /f\.pfd\.Fsync\(\)/, replace: () => 'touchstoneSync(f)' },
    ],
    'syscall/env_unix.go': ['Getenv', 'Setenv', 'Unsetenv'].map((name) => atStart('', name, 'touchstoneInherit(key)')),
    // These would succeed on a network inside the module, or fail as they never do natively.
    'net/net_fake.go': [refuse('', 'socket', 'it opens a socket@. Exchange messages on stdin and stdout instead')],
    'os/exec.go': [refuse('', 'StartProcess', 'it starts a process@')],
    'os/exec/exec.go': [refuse('Cmd', 'Start', 'it starts a process@')],
  };
}

/** Inserts a statement at the start of a function, or of a method of `*receiver`. */
function atStart(receiver: string, name: string, statement: string): Edit {
  const method = receiver === '' ? '' : `\\(\\w+ \\*${receiver}\\) `;
  return {
    pattern: new RegExp(`^func ${method}${name}\\(.*? \\{(?= |$)`, 'm'),
    replace: (head) => `${head} ${statement};`,
  };
}

/** The runtime itself calls the functions on pointers. */
const ATOMIC_FUNCTION = '(?:Add|CompareAndSwap|Load|Store|Swap)(?:Int|Uint)(?:32|64)';

/** These functions are written in assembly. Each is renamed, and called by a new function with the old name. */
function wrapAtomicFunctions(point: string): Edit {
  return {
    pattern: new RegExp(`^func (${ATOMIC_FUNCTION})\\((.*?)\\)(.*)$`, 'gm'),
    replace(_, name, parameters, result) {
      const names = parameters!.split(', ').map((parameter) => parameter.split(' ')[0]);
      const call = `${result === '' ? '' : 'return '}touchstone${name}(${names.join(', ')})`;
      return `func touchstone${name}(${parameters})${result}; func ${name}(${parameters})${result} { ${point}; ${call} }`;
    },
  };
}

/** Go rejects an unused import, so a file gets only those that its edits use. */
function addImports(text: string): string {
  const imports = Object.entries({
    touchstone: 'runtime',
    touchstoneSys: 'internal/runtime/sys',
    touchstoneUnsafe: 'unsafe',
  })
    .filter(([name]) => text.includes(`${name}.`))
    .map(([name, path]) => `; import ${name} "${path}"`);
  return text.replace(/^package \w+$/m, `$&${imports.join('')}`);
}
