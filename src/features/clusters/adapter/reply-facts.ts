import { AsyncLocalStorage } from 'node:async_hooks';
import { HTTP_STATUS, THROWN } from '../../../history/event.js';

/**
 * Many adapters return only the body of a response, or throw its text. A 401 would then look like a success, and a 409 like a
 * crash. So a reply also records the status that `fetch` received during its request, and whether the adapter has thrown.
 */

/** How each `fetch` of a request has ended. */
export type FetchOutcomes = { status?: number; error?: unknown }[];

const current = new AsyncLocalStorage<FetchOutcomes>();

/** Must precede the import of the adapter, which may keep a reference to `fetch`. */
export function watchFetch(): void {
  const { fetch } = globalThis;
  globalThis.fetch = (...args) => {
    const outcomes = current.getStore();
    const response = fetch(...args);
    response.then(
      ({ status }) => outcomes?.push({ status }),
      (error) => outcomes?.push({ error }),
    );
    return response;
  };
}

export function collectFetches<Value>(outcomes: FetchOutcomes, work: () => Value): Value {
  return current.run(outcomes, work);
}

/** A request of which any call has succeeded may have taken effect, so its result gets no status. */
export function listResultFacts(outcomes: FetchOutcomes): object {
  const statuses = outcomes.flatMap(({ status }) => status ?? []);
  return statuses.length > 0 && statuses.every((status) => status >= 400) ? { [HTTP_STATUS]: statuses.at(-1) } : {};
}

/** Other HTTP clients, such as axios and got, put the status into the error that they throw. */
export function listErrorFacts(outcomes: FetchOutcomes, thrown: unknown = outcomes.at(-1)?.error): object {
  const error = Object(thrown);
  const response = error.response ?? error;
  const status = outcomes.at(-1)?.status ?? response.status ?? response.statusCode;
  const isTimeout = [error, Object(outcomes.at(-1)?.error)].some(
    ({ name }) => name === 'TimeoutError' || name === 'AbortError',
  );
  return {
    ...(Number.isInteger(status) && status >= 300 && { [HTTP_STATUS]: status }),
    ...(thrown !== undefined && { [THROWN]: isTimeout ? 'timeout' : 'error' }),
  };
}
