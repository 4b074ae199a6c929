/** Returns the JSON Schema of an object that has the `required` properties, may have the `optional` ones, and no others. */
export function closedRecord(required: Record<string, object>, optional: Record<string, object> = {}) {
  const properties = { ...required, ...optional };
  return { type: 'object', properties, required: Object.keys(required), additionalProperties: false };
}
