import { createRequire } from 'node:module';
import { runInThisContext } from 'node:vm';

const HANDOVER = 'touchstone closure';

/**
 * Returns copies of the scopes that a function can see, innermost first, and then its global object. Only the inspector has
 * them. Its session stays within this thread, answers synchronously and opens no port. Throws if Node.js has no inspector.
 */
export function readClosureScopes(target: object): Record<string, unknown>[] {
  const { Session } = createRequire(import.meta.url)('node:inspector') as typeof import('node:inspector');
  const session = new Session();
  // Under Jest, `globalThis` is not the object that the inspector sees.
  const global = runInThisContext('globalThis');
  const slot = `globalThis['${HANDOVER}']`;
  function post(method: string, parameters: object) {
    let response: unknown;
    session.post(`Runtime.${method}`, parameters, (_, result) => (response = result));
    return Object(response);
  }
  session.connect();
  try {
    global[HANDOVER] = target;
    const { objectId } = post('evaluate', { expression: slot }).result;
    const { internalProperties } = post('getProperties', { objectId, ownProperties: true });
    const scopes = internalProperties.find(({ name }: { name: string }) => name === '[[Scopes]]').value;
    post('callFunctionOn', { objectId: scopes.objectId, functionDeclaration: `function () { ${slot} = this; }` });
    return Array.from(global[HANDOVER], (scope) => Object(scope).object);
  } finally {
    delete global[HANDOVER];
    session.disconnect();
  }
}
