import type { Ajv, ErrorObject, ValidateFunction } from 'ajv';
import { HTTP_STATUS } from '../../../src/history/event.js';
import type { History } from '../../../src/history/history.js';
import { type BodyShape, compileShape, matchesShape } from '../../../src/history/json/body-shape.js';
import { mapJsonValues } from '../../../src/history/json/exact-json.js';
import { traitsOf } from '../../../src/history/traits.js';
import { createAjv, isCertainlyValid } from '../../../src/support/data/schema-fast-path.js';
import { isExactNumber } from '../../../src/support/exact-numbers.js';
import type { AnnotatedSummary, FindingsBuilder } from '../../base/findings.js';
import { isRequestedAmount } from './request-terms.js';

/**
 * Validates an event's body against a schema. Returns a description of the problem, or undefined if the body is valid.
 */
export function findBodyProblem(
  findings: FindingsBuilder,
  row: number,
  type: string,
  schema: object,
): string | undefined {
  let validate = validators.get(schema);
  if (validate === undefined) validators.set(schema, (validate = createValidator(schema)));
  return validate(findings, row, type);
}

/**
 * Returns true if a body lacks a field or has one of the wrong shape, so that other checkers would misread it. That
 * includes a number that breaks a convention, such as slot 0 or a signed amount. Two numbers that are out of range are
 * clear claims and remain evidence: a balance, and an amount that a client requested. So does a body with an invalid
 * clock, because the clock checkers report that themselves.
 */
export function isUnreadableBody(history: History, row: number, schema: object): boolean {
  const body = history.body(row);
  const validate = compile(schema);
  if (typeof validate === 'string' || validate(withoutEnvelope(body))) return false;
  return validate.errors!.some((error) => !remainsEvidence(history, error) && !/^\/v?clock\b/.test(error.instancePath));
}

/** Returns true if a list in the body is shorter than its schema allows, such as the legs of a transfer. */
export function hasShortList(body: Record<string, unknown>, schema: object): boolean {
  const validate = compile(schema);
  if (typeof validate === 'string' || validate(withoutEnvelope(body))) return false;
  return validate.errors!.some(({ keyword }) => keyword === 'minItems');
}

/** Summarizes a violation of a body's schema. */
export function summarizeMalformed(history: History, row: number, schema: object, text: string): AnnotatedSummary {
  return showsOverdraft(history, row, schema) ? { text, isConsequence: true } : { text };
}

/** Returns true if the first defect of a body is a negative balance, which is the consequence of an overdraft. */
function showsOverdraft(history: History, row: number, schema: object): boolean {
  const validate = compile(schema);
  if (typeof validate === 'string' || validate(withoutEnvelope(history.body(row)))) return false;
  const [{ keyword, instancePath, params }] = validate.errors!;
  return keyword === 'minimum' && params.limit === 0 && instancePath.endsWith('balance');
}

/** `if` errors only repeat the errors of their branch. A tuple of the wrong length, such as a ballot, has the wrong shape. */
function remainsEvidence(history: History, { keyword, parentSchema, instancePath, data }: ErrorObject): boolean {
  if (keyword === 'minItems' || keyword === 'maxItems') return parentSchema?.items?.type === 'object';
  if (keyword !== 'minimum' && keyword !== 'maximum') return keyword === 'if';
  return instancePath.endsWith('/balance') || (instancePath.endsWith('/amount') && isRequestedAmount(history, data));
}

/** Cached by schema object, because all simulated runs of a system share its schemas. */
const validators = new WeakMap<object, ReturnType<typeof createValidator>>();

/** Compiling a schema costs about as much as interpreting it for this many bodies. */
const COMPILE_THRESHOLD = 500;
let ajv: Ajv | undefined;

/** Returns the compiled validator, or the error message if the schema is invalid. */
function compile(schema: object): ValidateFunction | string {
  ajv ??= createAjv({
    strict: false,
    validateFormats: false,
    allErrors: true,
    verbose: true,
    code: { optimize: false },
  });
  try {
    return ajv.compile(schema);
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Most bodies are valid, so two cheap tests come before Ajv, and can only say yes. `isCertainlyValid` interprets the schema, which
 * saves compiling it for a few bodies. Once it is compiled, `matchesShape` tests the raw bytes, which saves parsing them. Ajv
 * decides what they do not accept, and describes the problem.
 */
function createValidator(schema: object) {
  // A closed schema constrains fields that it does not name, so the envelope fields must be removed before validation.
  const isClosed = CLOSING_KEYWORDS.some((keyword) => Object.hasOwn(schema, keyword));
  let compiled: ReturnType<typeof compile> | undefined;
  let shape: BodyShape | undefined;
  let interpreted = 0;
  return ({ history, unjudged }: FindingsBuilder, row: number, type: string): string | undefined => {
    if (typeof compiled === 'function' && !isClosed && !history.isParsed && history.bodyLength(row) > 0) {
      shape ??= compileShape(schema);
      if (matchesShape(shape, history.bodyBytes(row), history.bodyStart(row))) return undefined;
    }
    const body = history.body(row);
    const path = traitsOf(history.header.spec).allowsAnyNumber ? undefined : findUnsafeNumber(body);
    if (path !== undefined) return `the number at ${path.join('.')} is not an integer below 2^53`;
    let fields: unknown = isClosed ? withoutEnvelope(body) : body;
    if (interpreted === COMPILE_THRESHOLD || !isCertainlyValid(fields, schema as Record<string, unknown>)) {
      compiled ??= compile(schema);
      if (typeof compiled === 'string') {
        const why = `the spec's schema for ${type} is invalid: ${compiled}`;
        return void unjudged('malformed', 'unsupported', why);
      }
      if (compiled(fields)) return undefined;
      // Ajv knows no other numbers than doubles.
      fields = mapJsonValues(fields, (value) => (isExactNumber(value) ? Number(value) : value));
      if (!compiled(fields)) return formatSchemaError(compiled.errors![0]);
    } else interpreted++;
    return undefined;
  };
}

const CLOSING_KEYWORDS = [
  'additionalProperties',
  'unevaluatedProperties',
  'propertyNames',
  'maxProperties',
  'minProperties',
];

function withoutEnvelope({
  type,
  kind,
  msg_id,
  in_reply_to,
  [HTTP_STATUS]: _status,
  ...fields
}: Record<string, unknown>): object {
  return fields;
}

function formatSchemaError({ instancePath, message, params }: ErrorObject): string {
  const where = instancePath === '' ? 'the body' : instancePath.slice(1).replaceAll('/', '.');
  const allowed = (params as { allowedValues?: unknown[] }).allowedValues;
  return `${where} ${message}${allowed === undefined ? '' : ` (${allowed.join(', ')})`}`;
}

/**
 * Returns the path of the first number that is not a safe integer. Other languages may parse such numbers differently.
 */
function findUnsafeNumber(value: unknown): string[] | undefined {
  if (isExactNumber(value)) return Number.isSafeInteger(value) ? undefined : [];
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) {
    // `Object.keys` would create a string for each index.
    const index = value.findIndex(findUnsafeNumber);
    return index < 0 ? undefined : [String(index), ...findUnsafeNumber(value[index])!];
  }
  // V8 would discard an optimized `for in` for each body whose hidden class is outdated.
  for (const key of Object.keys(value)) {
    const path = findUnsafeNumber((value as Record<string, unknown>)[key]);
    if (path !== undefined) return [key, ...path];
  }
  return undefined;
}
