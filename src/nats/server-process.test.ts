import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startServerProcess } from './server-process.js';

const folder = mkdtempSync(join(tmpdir(), 'server-process-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['[ERR] Publish Violation', 'SIGKILL', 'was killed by SIGKILL'],
  ['[FTL] out of files', 'SIGTERM', 'exited with code 1: [FTL] out of files'],
] as const)('after the log line "%s" and %s, the server %s', async (line, signal, reason) => {
  const program = join(folder, signal);
  const script = `#!/bin/sh\ntrap 'exit 1' TERM\necho '${line}' >&2\nwhile :; do sleep 0.05; done\n`;
  writeFileSync(program, script, { mode: 0o700 });
  const server = startServerProcess(program, '', folder, () => process.kill(server.pid!, signal));
  expect(await server.exited).toBe(reason);
});
