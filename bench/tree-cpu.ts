import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** Returns the CPU time of a process and all its descendants, running or reaped. It misses orphans, unless the process is a subreaper. See proc_pid_stat(5). */
export function treeCpuSeconds(root = process.pid): number {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const fields = readFileSync(`/proc/${pid}/stat`, 'latin1')
          .replace(/^.*\) /s, '')
          .split(' ')
          .map(Number);
        return { pid: Number(pid), parent: fields[1], ticks: fields.slice(11, 15).reduce((a, b) => a + b) };
      } catch {
        return [];
      }
    });
  const tree = processes.filter(({ pid }) => pid === root);
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  return tree.reduce((sum, { ticks }) => sum + ticks, 0) / 100;
}

/** Node.js cannot call prctl(PR_SET_CHILD_SUBREAPER), but the setting outlasts an exec. */
const EXEC_AS_SUBREAPER = `import ctypes, os, sys
assert ctypes.CDLL(None).prctl(36, 1, 0, 0, 0) == 0
os.execv(sys.argv[1], sys.argv[1:])`;

/**
 * Runs this command again, with more variables, in a process that inherits the orphans among its descendants. It never
 * waits for them, so `treeCpuSeconds` still finds them after they have exited. Returns the exit code.
 */
export function rerunAsSubreaper(variables: Record<string, string>): number {
  const env = { ...process.env, ...variables };
  const { status, error } = spawnSync('python3', ['-c', EXEC_AS_SUBREAPER, ...process.argv], { env, stdio: 'inherit' });
  if (error !== undefined) console.error(`  this benchmark needs python3: ${error.message}`);
  return status ?? 1;
}
