/** Derives invalid requests from the schemas in a bank's `spec.json`. Each has one flaw in one field of a valid body. */

import { ERROR_CODES } from '../../src/history/error-codes.js';
import type { EdgeProfile, Fields, InvalidRule } from './profile.js';

interface FieldSchema {
  type?: string;
  enum?: unknown[];
  minLength?: number;
  minimum?: number;
}

const MALFORMED: InvalidRule = { requirement: 'malformed-request' };

/** Returns the invalid values of a field by the name of their flaw. `undefined` leaves the field out. */
function listFlaws(field: string, schema: FieldSchema, isRequired: boolean): Fields {
  // The schemas allow any integer as an amount, because a scenario may send one.
  const isPositive = field === 'amount' || schema.minimum === 1;
  return {
    ...(isRequired && { missing: undefined }),
    ...(schema.type === 'string' && { mistyped: 7 }),
    ...(schema.type === 'integer' && { mistyped: '1', fractional: 1.5, negative: -1 }),
    ...(isPositive && { zero: 0 }),
    ...(schema.minLength === 1 && { empty: '' }),
    ...(schema.enum !== undefined && { unknown: 'nonsense' }),
  };
}

/** Returns a `raw` step for each flaw. Each has a client and a `tx` of its own, so that none depends on another. */
export function listInvalidSteps({ system, requests, invalid, alwaysAllowedCodes = [] }: EdgeProfile): Fields[] {
  const flawed = requests.flatMap(({ at, body }) => {
    const schema: { required?: string[]; properties?: Record<string, FieldSchema> } =
      system.spec.messages[String(body.type)].body;
    const fields = Object.entries(schema.properties ?? {}).filter(
      ([field]) => field in body && !SESSION_FIELDS.includes(field),
    );
    return fields.flatMap(([field, fieldSchema]) =>
      Object.entries(listFlaws(field, fieldSchema, schema.required?.includes(field) === true)).map(([flaw, value]) => {
        const path = `${body.type}.${field}`;
        const rule =
          invalid[`${path} ${flaw}`] ?? invalid[path] ?? invalid[`${field} ${flaw}`] ?? invalid[field] ?? MALFORMED;
        return { at, body, field, value, rule };
      }),
    );
  });
  return flawed.map(
    ({ at, body, field, value, rule: { requirement, codes = [ERROR_CODES.malformedRequest.code] } }, i) => {
      const raw = JSON.parse(JSON.stringify({ ...body, ...('tx' in body && { tx: `bad-${i + 1}` }), [field]: value }));
      return { client: `r${i + 1}`, at, raw, expect: expectCodes([...codes, ...alwaysAllowedCodes]), requirement };
    },
  );
}

/** A client's library sets these, whatever its caller asks for. */
const SESSION_FIELDS = ['clock', 'seen', 'also'];

export function expectCodes(codes: readonly number[]): Fields {
  return { code: codes.length === 1 ? codes[0] : { oneOf: codes } };
}
