/** The imports that the overlay adds to Go's standard library. overlay-files.ts declares them. */

import { createStallSites, type StallSite } from '../../../src/features/simulators/stalls/sites.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import type { LinkStalls } from '../../../src/hosts/node-api/stalls.js';
import { FD_FLAGS } from '../descriptors.js';
import { ErrnoError, IncarnationEndError, refuseModule } from '../errors.js';
import { beginDescriptorSync } from '../file-calls.js';
import type { ModuleImports, Sandbox } from '../sandbox.js';
import { createDeadlockDetector } from './deadlocks.js';
import { FATAL_ERROR_CODE } from './exits.js';
import { classifySourceLine, type GoSources, type SourceLine } from './sources.js';

/** The standard library passes many points for one call, such as to encode a long list, without polling anything. */
const STANDARD_POLL_WEIGHT = 1 / 16;

/**
 * Returns the variables that Go's runtime reads by itself. A Go module gets any other only when it asks for it by name.
 * The size of the whole environment would affect its garbage collector, and make runs differ between shells.
 */
export function selectRuntimeVariables(environment: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(environment).filter(([name]) => RUNTIME_VARIABLE.test(name)));
}

const RUNTIME_VARIABLE = /^(GODEBUG|GOGC|GOMEMLIMIT|GOTRACEBACK|TZ)$/;

/** `own` are the variables that the link has set, which the user's must not replace. */
export function createOverlayCalls(
  sandbox: Sandbox,
  sources: GoSources,
  stalls: LinkStalls,
  own: Readonly<Record<string, string>>,
): ModuleImports {
  const { program, seed, steps, memory, descriptors, busyLoops } = sandbox;
  const findSite = createStallSites(seed, stalls);
  const random = randomSequence(keyedRandom(seed, 'run queue', ''));
  /**
   * The sites by program counter, with null for the standard library. They are not kept between incarnations, because
   * looking up a source line draws on the random numbers of Go's runtime.
   */
  const sites = new Map<number, StallSite | null>();
  const deadlocks = createDeadlockDetector();
  const inherited = new Set(Object.keys(own));
  /** The stack that the module is describing, innermost frame first. */
  let stack: SourceLine[] = [];
  let latestOwnSite: StallSite | undefined;
  const ownSites = new Set<StallSite>();

  const readText = (at: number, length: number) => memory.readText(at >>> 0, length);

  function takeCaller(): SourceLine | undefined {
    const frames = stack;
    stack = [];
    return frames.find(({ origin }) => origin !== 'standard');
  }

  function refuseLoop(): never {
    const where = latestOwnSite === undefined ? '' : ` through ${latestOwnSite.at}`;
    return refuseModule(
      `a goroutine loops${where} without ever waiting. Make it wait for a channel, or call time.Sleep in the loop`,
    );
  }

  steps.onIdle = () => {
    const deadlock = deadlocks.find();
    if (deadlock !== undefined) throw new IncarnationEndError(`exit ${FATAL_ERROR_CODE}`, deadlock);
  };

  return {
    point(pc: number): number {
      const site = sites.get(pc);
      if (site === undefined) return -1;
      if (site !== null && ownSites.has(site)) latestOwnSite = site;
      const sleep = busyLoops.poll(site === null ? STANDARD_POLL_WEIGHT : 1);
      if (sleep > 0) return busyLoops.isEndless() ? refuseLoop() : sleep;
      const length = site === null || steps.isHealed ? 0 : site.pass(steps.now);
      if (length > 0) steps.send(`stall ${site!.passes} ${length}`, site!.at);
      return length;
    },
    frame(file: number, length: number, line: number): void {
      stack.push(classifySourceLine(sources, readText(file, length), line));
    },
    site(pc: number): void {
      const caller = takeCaller();
      const site = caller && findSite(caller.at, caller.origin === 'library');
      if (caller?.origin === 'own') ownSites.add(site!);
      sites.set(pc, site ?? null);
    },
    refuse(text: number, length: number): void {
      const caller = stack.find(({ origin }) => origin === 'own') ?? takeCaller();
      refuseModule(readText(text, length).replace('@', caller === undefined ? '' : ` at ${caller.at}`));
    },
    request(goroutine: number, mutex: number, isShared: number, pc: number): void {
      const warning = deadlocks.request(goroutine, mutex, isShared === 1, sites.get(pc)?.at);
      if (warning !== undefined) steps.send('log', `touchstone: ${warning}\n`);
    },
    acquire: deadlocks.acquire,
    release: deadlocks.release,
    choose: (count: number): number => integerIn(random(), 0, count - 1),
    sync(fd: number): number {
      try {
        return descriptors.add({ kind: 'sync', sync: beginDescriptorSync(sandbox, fd), flags: FD_FLAGS.NONBLOCK });
      } catch (error) {
        if (error instanceof ErrnoError) return -error.errno;
        throw error;
      }
    },
    inherit(at: number, length: number, out: number, capacity: number): number {
      const name = readText(at, length);
      if (inherited.has(name) || !Object.hasOwn(program.environment, name)) return -1;
      const value = Buffer.from(program.environment[name]!);
      if (value.length <= capacity) {
        memory.bytes().set(value, out >>> 0);
        inherited.add(name);
      }
      return value.length;
    },
  };
}
