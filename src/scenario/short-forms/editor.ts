/** Widens the editors' schema by the forms that expand.ts rewrites. The parser validates only long forms. */
import { type GrammarSchema, listSchema, recordSchema, schemaRef } from '../schema/definitions.js';
import { SCENARIO_KEY_ALIASES } from './expand.js';
import { FAULTS_WITH_LABELS, KIND_KEYS, OWNER_ARGUMENTS, STEP_KEY_ALIASES, VALUE_LABELS } from './steps.js';

const NAME = { type: 'string' };
/** The name of a check with capitals, spaces or underscores. */
const PROSE_NAME = { type: 'string', pattern: '[A-Z _]' };

const NESTED_LIST = { type: 'array', description: 'Stands for its steps, so that a YAML anchor can name several.' };

const NAMED_KIND = { $ref: '#/$defs/namedKind' };

const propertiesOf = (schema: unknown): Record<string, GrammarSchema> => Object(schema).properties ?? {};
const branchesOf = (schema: unknown): GrammarSchema[] => Object(schema).anyOf ?? [];
const requiredOf = (schema: GrammarSchema) => (schema.required ?? []) as string[];
const hasAnyKey = (keys: string[]) => ({ type: 'object', anyOf: keys.map((key) => ({ required: [key] })) });

export function withShortForms(root: GrammarSchema): GrammarSchema {
  const { nodes, checks, faults, expect, ...others } = propertiesOf(root);
  const properties: Record<string, GrammarSchema> = {
    ...others,
    accounts: {
      description: 'The initial balances by account, or the accounts.',
      type: ['object', 'array', 'integer'],
    },
    nodes: widen(nodes!, propertiesOf(nodes).count!, listSchema(NAME)),
    checks: {
      ...checks,
      items: widen(Object(checks!.items), PROSE_NAME, { type: 'object', propertyNames: PROSE_NAME }),
    },
    faults: { ...faults, items: widenFault(faults!.items) },
    expect: widen(expect!, branchesOf(others.finally)[0]!),
  };
  const aliases = Object.entries(SCENARIO_KEY_ALIASES).map(([alias, key]) => [
    alias,
    properties[key] ?? { description: 'Ignored.' },
  ]);
  const { stepFault } = Object(root.$defs);
  return {
    ...root,
    properties: { ...properties, ...Object.fromEntries(aliases) },
    allOf: (root.allOf as GrammarSchema[]).map((branch) => {
      const sections = propertiesOf(branch.then);
      const steps = { ...sections.steps, items: orList(widenStep(sections.steps!.items)) };
      // biome-ignore lint/suspicious/noThenProperty: "then" is a JSON Schema keyword.
      return { ...branch, then: { properties: { ...sections, steps } } };
    }),
    // One definition serves both a step and its `fault`, which keeps the file small.
    $defs: {
      ...Object(root.$defs),
      stepFault: widenFault(stepFault, { as: schemaRef('id') }),
      labelledValue: { ...hasAnyKey(VALUE_LABELS), maxProperties: 1 },
      namedKind: hasAnyKey(KIND_KEYS),
    },
  };
}

function widen(schema: GrammarSchema, ...more: GrammarSchema[]): GrammarSchema {
  if (schema.anyOf !== undefined) return { ...schema, anyOf: [...branchesOf(schema), ...more] };
  return { description: schema.description, anyOf: [schema, ...more] };
}

/** A list stands for its steps. Deeper lists are left to the parser. */
function orList(step: GrammarSchema): GrammarSchema {
  return widen(step, { ...NESTED_LIST, items: widen(step, NESTED_LIST) });
}

function widenFault(union: unknown, more = {}): GrammarSchema {
  const anyOf = branchesOf(union).flatMap((branch) => {
    const [kind] = requiredOf(branch);
    const written = propertiesOf(branch);
    const value = FAULTS_WITH_LABELS.includes(kind)
      ? written[kind]
      : widen(written[kind], { $ref: '#/$defs/labelledValue' });
    const { partition, ...own } = { ...written, [kind]: value };
    const properties = { ...own, duration: schemaRef('duration'), ...more };
    const { loss, ...timing } = properties as typeof written;
    if (loss !== undefined) return [{ ...branch, properties }, recordSchema({ drop: loss, ...timing }, ['drop'])];
    if (partition === undefined) return { ...branch, properties };
    return [
      { ...branch, properties: { partition: widen(partition, NAME), ...properties } },
      recordSchema({ isolate: NAME, ...properties }, ['isolate']),
    ];
  });
  return { ...Object(union), anyOf: [...anyOf, { allOf: [NAMED_KIND, hasAnyKey(VALUE_LABELS)] }] };
}

function widenStep(union: unknown): GrammarSchema {
  const [operation, ...others] = branchesOf(union);
  const steps = others.flatMap((branch) => {
    const [tag] = requiredOf(branch);
    const aliases = Object.entries(STEP_KEY_ALIASES).flatMap(([alias, key]) => (key === tag ? alias : []));
    if (tag === 'raw') return widenRawStep(branch);
    if (aliases.length === 0) return branch;
    let value = propertiesOf(branch)[tag!]!;
    if (tag === 'together') {
      const [concurrent = value.items, ...raw] = branchesOf(value.items);
      value = listSchema({ anyOf: [...widenOperation(concurrent), ...raw.map(widenRawStep), NESTED_LIST] });
    }
    if (tag === 'heal') value = widen(value, { enum: ['all', true, null] });
    return [tag!, ...aliases].map((key) => recordSchema({ [key]: value }, [key], branch.description as string));
  });
  return {
    ...Object(union),
    anyOf: [...widenOperation(operation), ...steps, schemaRef('stepFault'), { const: 'heal' }],
  };
}

function widenRawStep(step: GrammarSchema): GrammarSchema {
  return { ...step, properties: { ...propertiesOf(step), node: NAME }, required: ['raw'] };
}

function widenOperation(step: unknown): GrammarSchema[] {
  const { do: call, expect, ...others } = propertiesOf(step);
  const [names, ...calls] = branchesOf(call);
  const keys = { ...others, node: NAME, expect: widen(expect!, { type: 'integer' }) };
  // The operations of a system file may have any name.
  if (names === undefined)
    return [
      recordSchema({ ...keys, do: call! }, []),
      { type: ['string', 'object'], not: { type: 'object', required: ['do'] } },
    ];
  const operations = Object.fromEntries(
    calls.flatMap((one) =>
      Object.entries(propertiesOf(one)).map(([name, args]) => [
        name,
        { ...widenArguments(args), description: one.description },
      ]),
    ),
  );
  const wideCall = { ...call, anyOf: [names, { ...recordSchema(operations, []), minProperties: 1, maxProperties: 1 }] };
  const oneOf = ['do', ...Object.keys(operations)].map((key) => ({ required: [key] }));
  return [names, NAMED_KIND, { ...recordSchema({ ...operations, ...keys, do: wideCall }, []), oneOf }];
}

function widenArguments(args: GrammarSchema): GrammarSchema {
  const [first, second] = requiredOf(args);
  const owners = Object.fromEntries(OWNER_ARGUMENTS.map((key) => [key, NAME]));
  const map = { ...args, properties: { ...owners, ...propertiesOf(args) } };
  if (second !== undefined) return map;
  return widen(map, first === undefined ? { type: ['string', 'null'] } : propertiesOf(args)[first]!);
}
