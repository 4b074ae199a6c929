import { basename } from 'node:path';
import type { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { refuseProgram, type UserProgram } from '../lockstep/refusal.js';
import { nameSystemCall } from './build.js';

const DOCKER_REMEDY =
  'In Docker, pass --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined.';
export const NAMESPACE_REMEDIES = [
  'On Ubuntu, including GitHub\'s runners, run "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0".',
  DOCKER_REMEDY,
  'Elsewhere, the sysctls user.max_user_namespaces and kernel.unprivileged_userns_clone must not be 0.',
];
const FILE_REMEDY = 'Keep lasting files in $TOUCHSTONE_DATA_DIR, and temporary ones in $TMPDIR.';
const MEMBER_FILE_REMEDY = 'Keep data and logs in {dir}, and temporary files in $TMPDIR.';

/**
 * The reason and the remedies for each code of links/native/README.md, and for those that the simulator finds itself. `caller` is
 * the program that made the call, or "it".
 */
const REFUSALS: Readonly<Record<string, (detail: string, caller: string) => [string, ...string[]]>> = {
  namespaces: (step) => [`the native simulator may not create namespaces here (${step})`, ...NAMESPACE_REMEDIES],
  mounts: (step) => [`the native simulator may not mount its private folders here (${step})`, ...NAMESPACE_REMEDIES],
  ptrace: (step) => [
    `the native simulator may not trace its own children here (${step})`,
    'The sysctl kernel.yama.ptrace_scope must be 0 or 1, and Touchstone must not run under strace or a debugger.',
    DOCKER_REMEDY,
  ],
  exec: (error) => [`it cannot be started: ${error}`],
  call: (number, caller) => [
    `${caller} makes the system call ${nameSystemCall(number)}, which the native simulator does not support`,
  ],
  variant: (call, caller) => [`${caller} makes the system call ${call}, which the native simulator does not support`],
  'read-only': (path, caller) => [`${caller} writes to ${path}, which is outside the simulated machine`, FILE_REMEDY],
  'outside-socket': (path, caller) => [`${caller} connects to ${path}, which is outside the simulated machine`],
  'outside-address': (address) => [
    `it connects or sends to ${address}, which is outside the simulated machine`,
    'To simulate servers that connect to each other, list them under "members" in a system file (docs/clusters.md).',
  ],
  'stop-signal': (_, caller) => [
    `${caller} stops a process with a signal, which the native simulator does not support`,
  ],
  '32-bit': () => ['it makes 32-bit system calls', 'Build it for x86-64.'],
  threads: (limit) => [`it has more than ${limit} threads at once`],
  internal: (call) => [
    `the native simulator failed (${call})`,
    'This is a bug in Touchstone, not in your system. Please report it.',
  ],
  volatile: (path) => [`it synced ${path} and was restarted, but only its data folder survives a restart`, FILE_REMEDY],
  lost: (path, caller) => [
    `${caller} looks for ${path} after a restart, but only its data folder survives one`,
    FILE_REMEDY,
  ],
  absent: (name, caller) => [
    `it failed soon after ${caller} made the system call ${name}, which the native simulator does not provide`,
  ],
  hidden: (path, caller) => [
    `it failed soon after ${caller} looked for ${path}, which the native simulator hides because it describes the host`,
  ],
  loop(detail, caller) {
    const [count, ...calls] = detail.split(' ');
    return [
      `${caller} made ${count} system calls in a row without waiting, and keeps calling ${calls.join(', ')}`,
      'Look for an endless loop, such as one that ignores an error or the end of its input. If the loop waits for something, sleep in it.',
      'If the program needs that many calls, set TOUCHSTONE_STEP_LIMIT to more seconds.',
    ];
  },
  memory: (mebibytes, caller) => [
    `${caller} took the largest share of the machine's ${mebibytes} MiB of memory, which ran out`,
    'Look for a leak, or configure a smaller heap or cache. If the program needs more, set TOUCHSTONE_MEMORY_LIMIT to a number of MiB.',
  ],
  hang: (what) => [
    `it ${what} without waiting for a message, a timer or a sync`,
    'Look for an endless loop. Threads run one at a time, so a loop that waits for another thread without a system call may never end: sleep or yield in it.',
    'Computing takes no virtual time, so a loop that works until some time has passed may not end either.',
    'If the program needs that long, set TOUCHSTONE_STEP_LIMIT to more seconds. "touchstone run" in real time has no such limit.',
  ],
};

/** `executable` is the name of the one that made the call. The link has "-" for none. */
export function refuseNatively(
  program: UserProgram,
  code: string,
  detail: string,
  outputTail = '',
  executable = '-',
): NotSimulableError {
  const caller = [basename(program.command[0]!), '-'].includes(executable) ? 'it' : executable;
  const [why, ...remedies] = Object.hasOwn(REFUSALS, code)
    ? REFUSALS[code]!(detail, caller)
    : REFUSALS.internal!(`${code} ${detail}`, caller);
  if ('server' in program && remedies[0] === FILE_REMEDY) remedies[0] = MEMBER_FILE_REMEDY;
  const output = outputTail === '' ? [] : ['Its last output:', outputTail.replace(/^/gm, '  ')];
  return refuseProgram(program, why, ...remedies, ...output);
}
