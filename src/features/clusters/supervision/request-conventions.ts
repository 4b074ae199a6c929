import { errorFieldsOf } from '../../../history/error-table.js';
import { GIVEN_CLIENT } from '../../../history/event.js';
import { listReferences, sourceOfReference } from '../../../history/references.js';
import { isSecretField } from '../../../history/secret-fields.js';
import { listStepOperations } from '../../../run/expectations.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { listSectionRequests } from '../../../scenario/section.js';
import { headerOfReference, type RequestConventions } from '../adapter/api/requests.js';
import { membersOf } from '../members/section.js';

export function findRequestConventions(scenario: Scenario): RequestConventions {
  const references = listReferencesWithOperations(scenario);
  // Other headers, such as Date, would make equal results differ. A secret one must not reach a history.
  function listRecordedHeaders(name: string): string[] {
    const own = references.filter(({ operation }) => operation === name);
    const headers = new Set(own.flatMap(({ reference }) => headerOfReference(reference) ?? []));
    return [...headers].filter((header) => !isSecretField(header));
  }
  const names = Object.keys(membersOf(scenario)?.requests ?? {});
  const recordedHeaders = Object.fromEntries(names.map((name) => [name, listRecordedHeaders(name)]));
  const errorFields = Object.fromEntries(names.map((name) => [name, errorFieldsOf(scenario.definition.spec, name)]));
  return { recordedHeaders, errorFields };
}

/** Lists the references of the system and the scenario, each with the operation whose result it reads. */
function listReferencesWithOperations(scenario: Scenario) {
  const { definition, given = [], steps = [] } = scenario;
  const requests = [
    ...given.map((request, i) => ({ ...request, as: `${GIVEN_CLIENT}-${i + 1}` })),
    ...steps.flatMap(listStepOperations),
    ...listSectionRequests(scenario),
  ];
  const operationByName = new Map(requests.map(({ as, operation }) => [as, operation]));
  const references = [
    ...Object.values(definition.operations).flatMap((operation) => operation.references ?? []),
    ...requests.flatMap((request) => listReferences(request.arguments)),
  ];
  return references.map((reference) => {
    const source = sourceOfReference(reference);
    return { reference, operation: operationByName.get(source) ?? source };
  });
}
