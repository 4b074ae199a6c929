import { parentPort } from 'node:worker_threads';

/** The limit on the heap does not cover typed arrays. */
const MAX_RESIDENT_BYTES = 1.5e9;
const POLL_MS = 50;

let deadline = Infinity;

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

// Thread: kills its process once a mutant has used the CPU time that a message allows. A busy machine thus kills no mutant.
parentPort!.on('message', (allowedMs: number) => {
  deadline = readCpuMs() + allowedMs;
});
setInterval(() => {
  if (readCpuMs() > deadline || process.memoryUsage.rss() > MAX_RESIDENT_BYTES) process.kill(process.pid, 'SIGKILL');
}, POLL_MS);
