import type { ClientProgram, OperationCoroutine } from '../../run/clients/operation.js';
import { guardUserFunction, JSON_OBJECT, MESSAGE_BODY, type ReturnContract } from './user-code.js';

const COROUTINE: ReturnContract = {
  isValid: (value) => typeof (value as Partial<OperationCoroutine> | undefined)?.next === 'function',
  expected: 'a generator. Declare it as *program(args, client) {...}',
};

const PROGRAM_STEP: ReturnContract = {
  isValid(step) {
    const { done, value } = step as IteratorResult<Record<string, unknown> | undefined>;
    if (done) return value === undefined || JSON_OBJECT.isValid(value?.result) || typeof value?.never === 'string';
    if (!JSON_OBJECT.isValid(value)) return false;
    const { ask = [], wait = 0 } = value!;
    const isRequest = (request?: { to?: unknown; body?: unknown }) =>
      typeof request?.to === 'string' && MESSAGE_BODY.isValid(request.body);
    return Array.isArray(ask) && ask.every(isRequest) && Number.isSafeInteger(wait) && (wait as number) >= 0;
  },
  expected: '{result}, {never: REASON} or nothing, and yield only {ask: [{to, body}], wait: NANOSECONDS}',
};

/** Wraps a user's client program, so that an exception or an invalid step becomes a SystemFileError. */
export function guardClientProgram(
  file: string,
  name: string,
  program: ClientProgram['program'],
): ClientProgram['program'] {
  const start = guardUserFunction(file, name, program, COROUTINE);
  return function* (args, client) {
    const coroutine = start(args, client);
    const resume = guardUserFunction(file, name, coroutine.next.bind(coroutine), PROGRAM_STEP);
    let step = resume();
    while (!step.done) step = resume(yield step.value);
    return step.value;
  };
}
