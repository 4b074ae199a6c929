import type { ErrorObject } from 'ajv';

/** Where a document breaks its schema, as keys with dots between, '' for the whole; and in what way, with what is allowed there. */
export function describeSchemaError({ keyword, instancePath, message, params }: ErrorObject): {
  path: string;
  message: string;
} {
  const path = instancePath.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~');
  const allowed = keyword === 'enum' ? `: ${params.allowedValues.join(', ')}` : '';
  const value = keyword === 'const' ? `: ${JSON.stringify(params.allowedValue)}` : '';
  return { path, message: `${message}${allowed}${value}` };
}
