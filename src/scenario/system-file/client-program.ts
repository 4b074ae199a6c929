import { isRefusedResult } from '../../../checkers/evidence/calls/classify-reply.js';
import type { Body } from '../../hosts/node-api/message.js';
import { SystemFileError } from '../../support/user-code/system-file-error.js';
import type { ClientProgram, OperationCoroutine } from '../../system/clients/operation.js';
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

/** The fields by which a program can tell an error from a result. */
const ERROR_FIELDS: readonly unknown[] = ['type', 'code', 'text'];

/**
 * Wraps a user's client program, so that an exception or an invalid step becomes a SystemFileError. So does a result after an error
 * that the program has neither looked at nor made up for with another such request, because the checks would blame the node for it.
 */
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
    /** By the type of the request. */
    const ignored = new Map<string, Body>();
    const served = new Set<string>();
    while (!step.done) {
      const reply = yield step.value;
      if (reply?.body.type !== 'error') {
        if (reply !== undefined) served.add(reply.request.body.type);
        step = resume(reply);
        continue;
      }
      const { type } = reply.request.body;
      ignored.set(type, reply.body);
      const get = (error: Body, field: string) => {
        if (ERROR_FIELDS.includes(field)) ignored.delete(type);
        return error[field];
      };
      step = resume({ ...reply, body: new Proxy(reply.body, { get }) });
    }
    const [request, error] = [...ignored].find(([type]) => !served.has(type)) ?? [];
    if (
      error !== undefined &&
      step.value !== undefined &&
      'result' in step.value &&
      !isRefusedResult(step.value.result)
    )
      throw new SystemFileError(
        `${file}: ${name} returned a result, although its "${request}" got error ${error.code}. Check each reply for the type "error". Return {never: REASON} if the operation has had no effect, and nothing if its outcome is unknown`,
      );
    return step.value;
  };
}
