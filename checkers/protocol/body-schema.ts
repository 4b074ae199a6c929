import type { Ajv, ErrorObject, ValidateFunction } from 'ajv';
import { createAjv, surelyFits } from '../../src/fits.js';
import { hasShape, type Shape, shapeOf } from '../../src/history/body-shape.js';
import { NODE_KINDS } from '../../src/history/event.js';
import type { MessageSpec, SystemSpec } from '../../src/history/header.js';
import type { FindingsBuilder } from '../verdict/findings.js';

/** What every system speaks with the harness; a spec may say more of them. */
const COMMON: SystemSpec['messages'] = {
  init_ok: { says: '', from: 'node', to: 'client', answers: 'init', body: {} },
  error: {
    says: '',
    from: 'node',
    to: 'any',
    body: { type: 'object', required: ['code'], properties: { code: { type: 'integer' }, text: { type: 'string' } } },
  },
};

const COMMON_EVENTS: SystemSpec['events'] = {
  [NODE_KINDS.recv]: counting('delivery', 1),
  [NODE_KINDS.now]: counting('ns', 0),
  [NODE_KINDS.synced]: counting('sync', 1, { error: { type: 'string' } }),
  [NODE_KINDS.timer]: counting('timer', 1),
};

function counting(field: string, minimum: number, others: object = {}) {
  const properties = { [field]: { type: 'integer', minimum }, ...others };
  return { says: '', fields: { type: 'object', required: [field], properties } };
}

/** What is said of messages by type, and the schemas of local events by kind. */
export function contractOf({ messages, events }: SystemSpec) {
  const kinds = Object.entries({ ...COMMON_EVENTS, ...events });
  return {
    messages: new Map<string, MessageSpec>(Object.entries({ ...COMMON, ...messages })),
    events: new Map(kinds.map(([kind, { fields }]) => [kind, fields])),
  };
}

/** What is wrong with the body of a row, by the schema of its type, in words; undefined where nothing is. */
export function problemIn(findings: FindingsBuilder, row: number, type: string, schema: object): string | undefined {
  let judge = judges.get(schema);
  if (judge === undefined) judges.set(schema, (judge = judgeBy(schema)));
  return judge(findings, row, type);
}

/** Simulated runs of one system share its schemas. */
const judges = new WeakMap<object, ReturnType<typeof judgeBy>>();

/** To compile a schema takes as long as to look through so many bodies with it as it is. */
const WORTH_COMPILING = 500;
let ajv: Ajv | undefined;

/** What judges by a schema, or why there is none. */
function compile(schema: object): ValidateFunction | string {
  ajv ??= createAjv({ strict: false, validateFormats: false, code: { optimize: false } });
  try {
    return ajv.compile(schema);
  } catch (error) {
    return (error as Error).message;
  }
}

function judgeBy(schema: object) {
  // It speaks of fields that it does not name: those of the envelope must not meet it.
  const isClosed = CLOSING.some((keyword) => Object.hasOwn(schema, keyword));
  let compiled: ReturnType<typeof compile> | undefined;
  let shape: Shape | undefined;
  let looked = 0;
  return ({ history, unjudged }: FindingsBuilder, row: number, type: string): string | undefined => {
    if (typeof compiled === 'function' && !isClosed && !history.isParsed && history.bodyLength(row) > 0) {
      shape ??= shapeOf(schema);
      if (hasShape(shape, history.bodyBytes(row), history.bodyStart(row))) return undefined;
    }
    const body = history.body(row);
    const path = unsafeNumber(body, '');
    if (path !== undefined) return `the number at ${path} is not a whole number below 2^53`;
    const fields = isClosed ? withoutEnvelope(body) : body;
    if (looked === WORTH_COMPILING || !surelyFits(fields, schema as Record<string, unknown>)) {
      compiled ??= compile(schema);
      if (typeof compiled === 'string') {
        const why = `the schema of ${type} in the spec is not valid: ${compiled}`;
        return void unjudged('malformed', 'unsupported', why);
      }
      if (!compiled(fields)) return spell(compiled.errors![0]);
    } else looked++;
    return undefined;
  };
}

const CLOSING = ['additionalProperties', 'unevaluatedProperties', 'propertyNames', 'maxProperties', 'minProperties'];

function withoutEnvelope({ type, kind, msg_id, in_reply_to, ...fields }: Record<string, unknown>): object {
  return fields;
}

function spell({ instancePath, message, params }: ErrorObject): string {
  const where = instancePath === '' ? 'it' : instancePath.slice(1).replaceAll('/', '.');
  const allowed = (params as { allowedValues?: unknown[] }).allowedValues;
  return `${where} ${message}${allowed === undefined ? '' : ` (${allowed.join(', ')})`}`;
}

/** Path of a number that other programs may read differently, or undefined. */
function unsafeNumber(value: object, path: string): string | undefined {
  for (const key in value) {
    const field = (value as Record<string, unknown>)[key];
    if (typeof field === 'number' && !Number.isSafeInteger(field)) return path + key;
    if (typeof field !== 'object' || field === null) continue;
    const inner = unsafeNumber(field, `${path}${key}.`);
    if (inner !== undefined) return inner;
  }
  return undefined;
}
