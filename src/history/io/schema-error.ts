import type { ErrorObject } from 'ajv';

/**
 * Converts an Ajv error to a dotted path ('' for the whole document) and a message that includes the allowed values.
 */
export function describeSchemaError({ keyword, instancePath, message, params }: ErrorObject): {
  path: string;
  message: string;
} {
  const path = instancePath.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~');
  const allowed = keyword === 'enum' ? `: ${params.allowedValues.join(', ')}` : '';
  const value = keyword === 'const' ? `: ${JSON.stringify(params.allowedValue)}` : '';
  return { path, message: `${message}${allowed}${value}` };
}
