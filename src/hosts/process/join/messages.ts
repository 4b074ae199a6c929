import type { NatsCredentials } from '../../../nats/client.js';
import type { ExitStatus } from '../../host.js';

/**
 * The messages between `touchstone join` and the harness. None has a field for a command, a path or an environment. The
 * parsers copy only known fields, and return undefined for a malformed message.
 */

export interface JoinHello {
  secret: string;
  /** The host name, for messages. */
  machine: string;
  hasOwnProgram: boolean;
}

export const JOIN_REFUSALS = {
  wrong: 'the ticket is wrong',
  used: 'the ticket has already been used',
  program: 'the run expects your own program for this node, so join needs --node',
} as const;

export type JoinAnswer =
  | { refused: keyof typeof JOIN_REFUSALS }
  /** `login` is for the session, and is absent on the user's broker. */
  | { system: string; mutant: string | undefined; login: NatsCredentials | undefined };

export type MachineCommand =
  | { type: 'start'; incarnation: number; login: NatsCredentials | undefined }
  | { type: 'stop' | 'kill'; incarnation: number }
  | { type: 'pause' | 'throttle'; incarnation: number; on: boolean }
  | { type: 'end'; wasLost: boolean };

export type MachineReport = { type: 'exited'; incarnation: number; status: ExitStatus } | { type: 'leave' };

const MAX_STDERR_LENGTH = 4096;

export function parseJoinHello(data: Uint8Array): JoinHello | undefined {
  const { secret, machine, hasOwnProgram } = parseFields(data);
  if (typeof secret !== 'string') return undefined;
  return { secret, machine: isWord(machine) ? machine : 'an unnamed machine', hasOwnProgram: hasOwnProgram === true };
}

export function parseJoinAnswer(data: Uint8Array): JoinAnswer | undefined {
  const { refused, system, mutant, login } = parseFields(data);
  if (isWord(refused) && Object.hasOwn(JOIN_REFUSALS, refused))
    return { refused: refused as keyof typeof JOIN_REFUSALS };
  if (!isWord(system) || !(mutant === undefined || isWord(mutant))) return undefined;
  return { system, mutant, login: parseLogin(login) };
}

export function parseMachineCommand(data: Uint8Array): MachineCommand | undefined {
  const { type, incarnation, login, on, wasLost } = parseFields(data);
  if (type === 'end') return { type, wasLost: wasLost === true };
  if (!isIncarnation(incarnation)) return undefined;
  if (type === 'start') return { type, incarnation, login: parseLogin(login) };
  if (type === 'stop' || type === 'kill') return { type, incarnation };
  return type === 'pause' || type === 'throttle' ? { type, incarnation, on: on === true } : undefined;
}

export function parseMachineReport(data: Uint8Array): MachineReport | undefined {
  const { type, incarnation, status } = parseFields(data);
  if (type === 'leave') return { type };
  if (type !== 'exited' || !isIncarnation(incarnation)) return undefined;
  const { code, signal, planned, neverStarted, stderrTail } = asFields(status);
  return {
    type,
    incarnation,
    status: {
      code: Number.isInteger(code) ? (code as number) : null,
      signal: isWord(signal) ? signal : null,
      planned: planned === true,
      ...(neverStarted === true && { neverStarted }),
      ...(typeof stderrTail === 'string' && { stderrTail: stderrTail.slice(-MAX_STDERR_LENGTH) }),
    },
  };
}

function parseLogin(login: unknown): NatsCredentials | undefined {
  const { user, password } = asFields(login);
  return isWord(user) && isWord(password) ? { user, password } : undefined;
}

function parseFields(data: Uint8Array): Record<string, unknown> {
  try {
    return asFields(JSON.parse(Buffer.from(data).toString()));
  } catch {
    return {};
  }
}

const asFields = (value: unknown) => (typeof value === 'object' ? { ...value } : {}) as Record<string, unknown>;
const isWord = (value: unknown): value is string => typeof value === 'string' && /^[\w.-]{1,100}$/.test(value);
const isIncarnation = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 1;
