/**
 * Refuses more than ../refusals.ts does. A refusal costs an adapter only time, whereas a real socket, a thread pool or an unseeded
 * number would make its runs differ.
 */
import { realBinding, realRequire } from '../real.js';
import { refuseMethods, restrictBuiltin } from '../refusals.js';

const UNSEEDED_CRYPTO =
  'createDiffieHellman createDiffieHellmanGroup createECDH createSign getDiffieHellman pseudoRandomBytes publicEncrypt sign';

export function restrictAdapter(): void {
  const refuseCalls = (target: object, owner: string, names: string) =>
    refuseMethods(target, names, (name) => `calls ${owner}.${name}()`);
  refuseCalls(realRequire('node:crypto'), 'crypto', UNSEEDED_CRYPTO);
  refuseCalls(realRequire('node:os'), 'os', 'cpus freemem loadavg networkInterfaces');
  refuseCalls(process, 'process', 'availableMemory cpuUsage memoryUsage resourceUsage threadCpuUsage');
  // A subscriber would outlive its run.
  refuseCalls(realRequire('node:diagnostics_channel'), 'diagnostics_channel', 'subscribe');

  // The usual reason, "it makes an HTTP request", would mislead.
  for (const [name, action] of Object.entries({ http2: 'uses HTTP/2', https: 'opens a TLS connection' })) {
    restrictBuiltin(name);
    refuseMethods(realRequire(`node:${name}`), 'request get connect', action);
  }

  // Classes such as dns.Resolver and zlib.Gunzip lead to these native functions too.
  const { ChannelWrap } = realBinding('cares_wrap');
  refuseMethods(
    ChannelWrap.prototype,
    Object.getOwnPropertyNames(ChannelWrap.prototype).filter(isQuery).join(' '),
    'looks up a host name',
  );
  refuseMethods(realBinding('pipe_wrap').Pipe.prototype, 'bind connect listen', 'uses a Unix socket');
  refuseMethods(realBinding('process_wrap').Process.prototype, 'spawn', 'starts a child process');
  refuseMethods(realBinding('tls_wrap'), 'wrap', 'opens a TLS connection');
  const zlib = realBinding('zlib');
  for (const name of ['Zlib', 'BrotliDecoder', 'BrotliEncoder', 'ZstdCompress', 'ZstdDecompress'])
    refuseMethods(zlib[name].prototype, 'write', 'uses the thread pool for zlib');
}

const isQuery = (name: string) => /^(query|getHostByAddr)/.test(name);
