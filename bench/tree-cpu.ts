import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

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

/** After the command, the shell prints its exit code and stays until its input ends, so that its tree can still be measured. */
const RUN_AND_STAY = 'out=$1 err=$2; shift 2; "$@" </dev/null >"$out" 2>"$err"; echo $?; read -r _';

/** Runs a command under a subreaper of its own, so that its CPU seconds exclude those of concurrent commands. Its output goes to two files. */
export async function measureInOwnTree(command: readonly string[], files: { stdout: string; stderr: string }) {
  const shell = ['/bin/sh', '-c', RUN_AND_STAY, 'sh', files.stdout, files.stderr, ...command];
  const child = spawn('python3', ['-c', EXEC_AS_SUBREAPER, ...shell], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(child, 'spawn');
  try {
    for await (const line of createInterface({ input: child.stdout }))
      return { status: Number(line), seconds: treeCpuSeconds(child.pid) };
    throw new Error(`${command.join(' ')} ended without an exit code`);
  } finally {
    child.stdin.end();
  }
}
