import { basename } from 'node:path';
import type { Transport } from '../../../hosts/node-api/transport.js';
import { LinkLimitError, NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { NATS_HINT, STDIO_HINT } from '../../../hosts/stdio/transport-hints.js';
import { isWasmFile } from '../../../support/processes/executable-check.js';
import type { ProcessEnd } from './monitor.js';

/** A node's or client's program, as the user has given it. */
export interface UserProgram {
  command: readonly string[];
  transport: Transport;
}

const NO_CLIENT_HINT =
  'The native simulator and a broker need its NATS client, which is not installed. Install it, as with "pip install nats-py".';

const INTERPRETER = /^(python[\d.]*|node)$/;

/** Explains that the user's program cannot be simulated. `why` is a sentence, and `details` are further lines. */
export function refuseProgram(link: UserProgram, why: string, ...details: string[]): NotSimulableError {
  const { command, transport } = link;
  const lines = [formatRefusal(link, why), ...details];
  const how =
    'server' in link
      ? 'in real time: omit --sim, and pass --nats embedded'
      : transport === 'stdio'
        ? 'in real time: omit --sim'
        : 'on a broker: omit --sim, or pass --nats embedded';
  if (!isWasmFile(command[0]!)) lines.push(`To test this program as it is, run it ${how}.`);
  return new NotSimulableError(lines.join('\n'));
}

/** Like `refuseProgram`, for a limit that the native simulator does not have. */
export function refuseInLanguageLink(link: UserProgram, why: string, ...details: string[]): NotSimulableError {
  const refusal = refuseProgram(link, why, ...details);
  if (isWasmFile(link.command[0]!) || 'native' in link) return refusal;
  return new LinkLimitError(refusal.message, why.trim().split(/\.\s|[.:]?$/m)[0]!);
}

function formatRefusal({ command }: UserProgram, why: string): string {
  return `"${command.join(' ')}" cannot be simulated: ${why.trim().replace(/\.$/, '')}.`;
}

/** Explains a link's `unsupported` frame. Its arguments, `wanted`, name the transports that the program may expect. */
export function refuseUnsupported(link: UserProgram, text: string, wanted: readonly string[]): NotSimulableError {
  if (wanted.includes('nats') && link.transport === 'stdio') return refuseProgram(link, text, `${NATS_HINT}.`);
  if (wanted.includes('stdin') && link.transport !== 'stdio') return refuseProgram(link, text, `${STDIO_HINT}.`);
  // Without its client, the program would die in the native simulator, and be blamed for that.
  if (wanted.includes('no-client')) return refuseProgram(link, text, NO_CLIENT_HINT);
  return refuseInLanguageLink(link, text);
}

/** Explains that a process ended, or was killed, before any link had announced itself. */
export function refuseUnlinkedProgram(link: UserProgram, end: ProcessEnd, outputTail: string): NotSimulableError {
  const what = end.hang ?? (end.signal === null ? `exited with code ${end.code}` : `was killed by ${end.signal}`);
  const ending = `${what} without connecting to the simulator`;
  const output = outputTail === '' ? [] : ['Its last output:', outputTail.replace(/^/gm, '  ')];
  if (INTERPRETER.test(basename(link.command[0]!)))
    return refuseInLanguageLink(link, `it ${ending}`, ...output, adviseOnLink(link.command));
  // What such a program prints is usually a complaint about its missing input, which must not look like the cause.
  return refuseInLanguageLink(
    link,
    'it has no link to the simulator. Only Python and Node.js programs, "go run" commands and WebAssembly modules have one',
    adviseOnLink(link.command),
    adviseOnNativeSimulator(link),
    `A program without a link gets no messages and an empty stdin, so it may fail although it is correct. This one ${ending}.`,
    ...output,
  );
}

/**
 * Explains the successful exit of a program that has published nothing, if a wrapper started it. The link is loaded by the
 * first Python or Node.js process, which may be a build step rather than the node. Returns undefined if there is no wrapper.
 */
export function refuseWrapper(link: UserProgram): NotSimulableError | undefined {
  if (INTERPRETER.test(basename(link.command[0]!))) return undefined;
  return refuseInLanguageLink(
    link,
    'the first program that connected to the simulator exited with code 0 and published nothing',
    "If the command runs a build step or another script before the node, run that separately and give the node's own command.",
    ...adviseOnStdin(link),
  );
}

/** Explains a step in which a goroutine never waited. Natively, Go would have preempted it. `stack` is from --trace-sigint. */
export function refuseBusyGoroutine(link: UserProgram, hang: string, stack: string): NotSimulableError {
  const functions = Array.from(stack.matchAll(/^ +at \$?(\S+) \(wasm:/gm), ([, name]) => name!);
  const name = functions.find((candidate) => !/^(runtime|internal|wasm_|_rt0)/.test(candidate));
  return refuseInLanguageLink(
    link,
    `a goroutine ${hang}${name === undefined ? '' : ` in ${name}`} without ever waiting, and the simulator cannot preempt it`,
    'Look for an endless loop. If the loop is meant to wait, make it wait for a channel, or call time.Sleep in it.',
  );
}

export function adviseOnNativeSimulator(link: UserProgram): string {
  return ['The native simulator needs no link, and runs most Linux programs.', ...adviseOnStdin(link)].join(' ');
}

function adviseOnStdin({ transport }: UserProgram): string[] {
  return transport === 'stdio' ? [] : [`${STDIO_HINT}.`];
}

function adviseOnLink([program, ...args]: readonly string[]): string {
  const firstOperand = args.findIndex((argument) => !argument.startsWith('-'));
  const flags = firstOperand < 0 ? args : args.slice(0, firstOperand);
  const isolating = basename(program!).startsWith('python') && flags.find((flag) => /^-[a-zA-Z]*[IES]/.test(flag));
  if (isolating) return `Remove ${isolating}, which keeps Python from loading the simulator's link through PYTHONPATH.`;
  return (
    'Python and Node.js programs load a link to the simulator through PYTHONPATH and NODE_OPTIONS, so a wrapper must keep ' +
    'those variables. To write a link for another language, see specs/lockstep.md.'
  );
}
