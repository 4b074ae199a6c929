import { errorTableOf, isNumericKey } from '../../../history/error-table.js';
import { WHOLE_RESULT } from '../../../history/event.js';
import { isUpdate } from '../../../history/updates.js';
import { hasOwnOracle } from '../../../run/open-system.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ADAPTER_SHARE_OF_TIMEOUT } from '../adapter/api/adapter-protocol.js';
import type { MemberNeeds } from '../outside/outside-system.js';
import { findRequestConventions } from '../supervision/request-conventions.js';

export function findAdapterNeeds(
  scenario: Scenario,
): Pick<MemberNeeds, 'ownCodes' | 'readOnly' | 'requestTimeoutMs' | 'replyFields' | 'requestConventions'> {
  const { limits, definition } = scenario;
  // Rules and models get a result as it was returned, but other checkers need named fields.
  const whole = hasOwnOracle(definition) ? [WHOLE_RESULT] : [];
  return {
    ownCodes: Object.keys(definition.operations).flatMap((name) =>
      Object.keys(errorTableOf(definition.spec, name)).filter(isNumericKey).map(Number),
    ),
    readOnly: declareReadOnlyRequests(definition),
    requestConventions: findRequestConventions(scenario),
    requestTimeoutMs: (ADAPTER_SHARE_OF_TIMEOUT * limits.timeout) / 1e6,
    replyFields: Object.fromEntries(
      Object.entries(definition.spec.messages).map(([type, { body }]) => [
        type,
        [...((body as { required?: string[] }).required ?? []), ...whole],
      ]),
    ),
  };
}

/** An adapter sees only the type of a request. That type changes nothing if no operation that uses it does. */
function declareReadOnlyRequests({ operations }: Scenario['definition']): Record<string, boolean> {
  const byType = Map.groupBy(Object.entries(operations), ([name, { requestType = name }]) => requestType);
  const declared = [...byType].filter(([, users]) => users.some(([, { readOnly }]) => readOnly !== undefined));
  return Object.fromEntries(
    declared.map(([type, users]) => [type, users.every(([name, { readOnly }]) => !isUpdate({ do: name }, readOnly))]),
  );
}
