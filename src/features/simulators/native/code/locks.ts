import { type ElfFunction, type ElfSection, readRelocations } from './elf.js';

/** The mangled names of the functions that take or release a lock, in C, C++, Rust and Go. */
const LOCK_FUNCTIONS = [
  /^_*(pthread_(mutex|rwlock|spin)_\w*lock|mtx_\w*lock|(new_)?sem_(post|\w*wait)|cxa_guard_(acquire|release))(@|$)/,
  /^_ZNSt(3__1)?\d+(lock_guard|unique_lock|scoped_lock|shared_lock)I.*E([CD][12]|4lock|6unlock)[EB]/,
  /^_ZNSt\w*mutex\d+(try_|un)?lock/,
  /^_(ZN|R).*(Mutex|RwLock).*\d(try_)?(lock|unlock|read|write)(17h|[BC]|$)/,
  // An unoptimized build calls even these.
  /^_ZL\d+__gthread_\w*mutex_\w*lock|^_ZN4core4sync6atomic/,
  /^sync\.\(\*(RW)?Mutex\)\.(Try)?R?(Lock|Unlock)$/,
];

/**
 * The JVM counts the turns of every loop that it has not fully compiled, so a spin loop's state never repeats. It calls these
 * after each thousand turns or so, which gives the link a point at which to switch threads. It also resolves a
 * call again and again while another thread is replacing the method's code.
 */
export const HOT_LOOP_FUNCTION =
  /^_ZN17CompilationPolicy5eventE|^_ZN\d+\w+ThresholdPolicy24method_back_branch_event|^_ZN13SharedRuntime(19reresolve_call_site|18resolve_sub_helper)/;

/** The locks of libc, allocators and Go's runtime protect nothing of the program's, and are taken very often. */
const RUNTIME_FILE = /^(ld-|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+|jemalloc|tcmalloc\w*|mimalloc)[.-])/;
const RUNTIME_FUNCTIONS = [
  /^(runtime[./]|internal\/|sync\.(runtime_|\(\*[pP]ool)|gosave|_?x?_cgo)/,
  /^_*(libc_|IO_|int_|dl_|nptl_|lll_|pthread_|new_sem_|rjem_|je_|tc_|mi_|arena_|tcache_|malloc|(c|re)alloc$|c?free$)/,
];

export function isLockFunction(name: string): boolean {
  return LOCK_FUNCTIONS.some((pattern) => pattern.test(name));
}

export function isRuntimeCode(fileName: string, functionName: string): boolean {
  return RUNTIME_FILE.test(fileName) || RUNTIME_FUNCTIONS.some((pattern) => pattern.test(functionName));
}

/** A stub of the linker is `jmp [rip+disp32]`, possibly after `endbr64` and the prefix `bnd`. */
const STUB_START = /^(f30f1efa)?(f2)?ff25/;

/** Returns the names of lock functions by each address through which code calls them: their own, a pointer's or a stub's. */
export function findLockTargets(
  sections: readonly ElfSection[],
  functions: readonly ElfFunction[],
): Map<number, string> {
  const targets = new Map(
    functions
      .filter(({ name }) => isLockFunction(name) || HOT_LOOP_FUNCTION.test(name))
      .map(({ address, name }) => [address, name]),
  );
  for (const { slot, target } of readRelocations(sections)) {
    const name = typeof target === 'string' ? target : targets.get(target);
    if (name !== undefined && isLockFunction(name)) targets.set(slot, name);
  }
  for (const { address, bytes, entrySize } of sections.filter(({ name }) => name.startsWith('.plt'))) {
    for (let at = 0; at < bytes.length; at += entrySize || 16) {
      const start = STUB_START.exec(bytes.toString('hex', at, at + 8))?.[0];
      if (start === undefined) continue;
      const operand = at + start.length / 2;
      const name = targets.get(address + operand + 4 + bytes.readInt32LE(operand));
      if (name !== undefined) targets.set(address + at, name);
    }
  }
  return targets;
}
