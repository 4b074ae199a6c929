import type { Cluster } from './api/members.js';

/** Notices when an adapter reads a port that the system file does not declare. That alone is no mistake, because it may only test for one. */
export interface PortNameWatch {
  /** Returns its argument, whose ports are now watched. */
  watch(cluster: Cluster): Cluster;
  /** Describes the latest such read, if there was one. */
  describe(): string | undefined;
  /** Like `describe`, if this error of a driver shows that the missing value was used as a port. */
  findMistake(error: string): string | undefined;
}

const MISSING_PORT = /:(undefined|NaN)\b|Invalid URL|"port".* must be specified|port should be/i;
/** `await` and `JSON.stringify` look for these in every object. */
const PROBED_NAMES = ['then', 'toJSON'];

export function createPortNameWatch(): PortNameWatch {
  let problem: string | undefined;
  return {
    watch(cluster) {
      const { members, groups, shards = {} } = cluster;
      for (const { name, ports } of [members, ...Object.values(groups), ...Object.values(shards)].flat()) {
        const get = (base: object, key: string | symbol) => {
          if (typeof key === 'string' && !(key in base) && !PROBED_NAMES.includes(key))
            problem = `it reads ports.${key}, but the system file gives ${name} these ports: ${Object.keys(ports).join(', ') || 'none'}`;
          return Reflect.get(base, key);
        };
        // Only missing names reach the prototype, and the object itself can still be cloned.
        Object.setPrototypeOf(ports, new Proxy({}, { get }));
      }
      return cluster;
    },
    describe: () => problem,
    findMistake: (error) => (MISSING_PORT.test(error) ? problem : undefined),
  };
}
