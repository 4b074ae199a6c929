import { ErrnoError } from './errors.js';
import type { OpenFile } from './file-system.js';
import type { StartedSync, Steps } from './steps.js';

/** `flags` are WASI's `fdflags`. */
export type Descriptor = { flags: number } & (
  | { kind: StreamKind }
  | { kind: 'file'; file: OpenFile; isWritable: boolean; offset: number; listing?: Buffer[] }
  // It becomes readable when a sync has finished, so that a goroutine can wait for that while the others run.
  | { kind: 'sync'; sync: StartedSync }
);

export type StreamKind = 'stdin' | 'stdout' | 'log' | 'null';
export type FileDescriptor = Extract<Descriptor, { kind: 'file' }>;

export const FD_FLAGS = { APPEND: 1, DSYNC: 2, NONBLOCK: 4, SYNC: 16 } as const;

/** The descriptors of one incarnation. The methods that take one throw ErrnoError if it does not fit. */
export interface DescriptorTable {
  add(descriptor: Descriptor): number;
  get(fd: number): Descriptor;
  getFile(fd: number): FileDescriptor;
  /** Whether a read would return at once, if only with an error. */
  isReadable(fd: number): boolean;
  close(fd: number): void;
  closeAll(): void;
}

export function createDescriptorTable(steps: Pick<Steps, 'stdin'>): DescriptorTable {
  const table: (Descriptor | undefined)[] = (['stdin', 'stdout', 'log'] as const).map((kind) => ({ kind, flags: 0 }));

  function get(fd: number): Descriptor {
    const descriptor = table[fd];
    if (descriptor === undefined) throw new ErrnoError('BADF');
    return descriptor;
  }

  return {
    add(descriptor) {
      const free = table.indexOf(undefined, 3);
      const fd = free < 0 ? table.length : free;
      table[fd] = descriptor;
      return fd;
    },
    get,
    getFile(fd) {
      const descriptor = get(fd);
      if (descriptor.kind !== 'file') throw new ErrnoError('SPIPE');
      return descriptor;
    },
    isReadable(fd) {
      const descriptor = table[fd];
      if (descriptor?.kind === 'sync') return descriptor.sync.errno !== undefined;
      return descriptor?.kind !== 'stdin' || steps.stdin.length > 0;
    },
    close(fd) {
      const descriptor = get(fd);
      if (descriptor.kind === 'file') descriptor.file.close();
      table[fd] = undefined;
    },
    closeAll() {
      for (const descriptor of table.splice(0)) if (descriptor?.kind === 'file') descriptor.file.close();
    },
  };
}
