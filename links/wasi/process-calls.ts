/** The calls of WASI preview 1 for a module's arguments, environment, randomness and exit. */
import { createCipheriv, createHash } from 'node:crypto';
import { IncarnationEndError, refuseModule } from './errors.js';
import { explainGoExit } from './go/exits.js';
import type { ModuleImports, Sandbox } from './sandbox.js';

export function createProcessCalls(
  { program, seed, memory, steps }: Sandbox,
  variables: Readonly<Record<string, string>>,
): ModuleImports {
  const environment = Object.entries(variables).map((pair) => pair.join('='));
  const random = createCipheriv('aes-256-ctr', createHash('sha256').update(String(seed)).digest(), Buffer.alloc(16));

  function writeSizes(strings: readonly string[], count: number, size: number): void {
    memory.writeU32(count, strings.length);
    memory.writeU32(size, Buffer.byteLength(strings.join('')) + strings.length);
  }

  function writeStrings(strings: readonly string[], pointers: number, first: number): void {
    let at = first;
    for (const [index, string] of strings.entries()) {
      memory.writeU32(pointers + 4 * index, at);
      at += memory.bytes().write(`${string}\0`, at, Buffer.byteLength(string) + 1);
    }
  }

  const refuseSocket = () => refuseModule('it uses a socket. Exchange messages on stdin and stdout instead');

  return {
    args_sizes_get: (count: number, size: number) => writeSizes(program.args, count, size),
    args_get: (pointers: number, at: number) => writeStrings(program.args, pointers, at),
    environ_sizes_get: (count: number, size: number) => writeSizes(environment, count, size),
    environ_get: (pointers: number, at: number) => writeStrings(environment, pointers, at),
    random_get: (at: number, length: number) => memory.bytes().set(random.update(Buffer.alloc(length)), at),
    proc_exit(status: number) {
      // A parent process sees only the low byte.
      const code = status & 255;
      if (program.isGo && code !== 0) throw explainGoExit(code, steps.recentLog(), program.sources);
      throw new IncarnationEndError(`exit ${code}`);
    },
    sock_accept: refuseSocket,
    sock_recv: refuseSocket,
    sock_send: refuseSocket,
    sock_shutdown: refuseSocket,
  };
}
