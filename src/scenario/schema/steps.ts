import { traitsOf } from '../../history/traits.js';
import type { System } from '../../system/system.js';
import { type GrammarSchema, listSchema, recordSchema, schemaRef } from './definitions.js';
import { triggerPatternSchema } from './faults.js';
import { MOVE_STEP, RESHARD_STEP } from './resharding.js';

/** The outcomes that a step can expect. */
export const STEP_OUTCOMES = ['ok', 'refused', 'fail', 'info'] as const;

const values: GrammarSchema = {
  description:
    'Expected values of fields of the result, or the `code` of an error. A name such as `legs.0.balance` or `legs.length` reaches into a field.',
  type: 'object',
  minProperties: 1,
  not: { required: ['anyOf'] },
  additionalProperties: schemaRef('valueRule'),
};

const outcome: GrammarSchema = {
  description:
    'ok: the operation succeeded. refused: its result declines it, as for insufficient funds, with ok: false or with a 4xx status. fail: it definitely had no effect. ' +
    'info: its effect is unknown.',
  anyOf: [{ title: 'outcome', enum: STEP_OUTCOMES }, values],
  examples: [...STEP_OUTCOMES, '{balance: 10}'],
};

const expected: GrammarSchema = {
  description: 'The expected outcome (ok, refused, fail or info), expected fields of the result, or {anyOf: [...]}.',
  anyOf: [{ title: 'outcome', enum: STEP_OUTCOMES }, recordSchema({ anyOf: listSchema(outcome) }, ['anyOf']), values],
  examples: [
    ...STEP_OUTCOMES,
    '{anyOf: [ok, refused]}',
    '{result: applied}',
    '{code: 12}',
    '{balance: {between: [10, 19]}}',
  ],
};

const clientName: GrammarSchema = {
  ...schemaRef('id'),
  description: 'The client that runs the operation. Choose any name; a client keeps its session across steps.',
};

const requirement: GrammarSchema = {
  title: 'requirement',
  type: 'string',
  description: 'The requirement that a node breaks if it fails this step, as listed by "touchstone list requirements".',
};

const retry: GrammarSchema = {
  ...schemaRef('duration'),
  description:
    'Repeats the operation until its "expect" holds, for at most this long. Each attempt is a new operation.',
};

const extra: GrammarSchema = {
  type: 'object',
  description:
    "Further fields for each of the operation's requests, which a node must ignore. The checks do not see them.",
};

const control: GrammarSchema = {
  const: true,
  description:
    'If the step misses its "expect" with an error, sends the operation again without "extra". The same error then excuses the step.',
};

/** Returns the schema of a step in which one client runs one operation. */
export function operationStep(system: System | undefined, more: Record<string, GrammarSchema> = {}): GrammarSchema {
  const isGrouped = system?.groups !== undefined;
  return recordSchema(
    {
      client: clientName,
      at: { title: 'node', type: 'string', description: AT_DESCRIPTIONS[Number(isGrouped)]! },
      do: {
        description: 'The operation and its arguments, as listed by "touchstone list operations SYSTEM".',
        ...operation(system),
      },
      as: {
        ...schemaRef('id'),
        description:
          'A name for this step. Error messages and {from: NAME.PATH} use it, and "heal" ends a fault by the name of its step.',
      },
      ...(traitsOf(system?.spec).acceptsRawRequests && { extra, control }),
      expect: expected,
      retry,
      requirement,
      ...more,
    },
    isGrouped ? ['client', 'do'] : ['client', 'at', 'do'],
  );
}

/** Returns the schema of a step in which a client sends a body as it is written. */
function rawStep(more: Record<string, GrammarSchema>): GrammarSchema {
  const raw: GrammarSchema = {
    description:
      'The body of the request. It is not checked, and gets a `msg_id`. A value {from: NAME.PATH} refers to an earlier result.',
    type: 'object',
    required: ['type'],
    properties: { type: { type: 'string', minLength: 1, description: 'The message type.' } },
    examples: ['{type: nonsense}'],
  };
  const at = { title: 'node', type: 'string', description: AT_DESCRIPTIONS[0]! };
  const control: GrammarSchema = {
    ...raw,
    description:
      'A valid body, which is sent if the step misses its "expect" with an error. The same error then excuses the step.',
    examples: ['{type: read, key: 0}'],
  };
  return recordSchema(
    { raw, client: clientName, at, expect: expected, retry, control, requirement, ...more },
    ['raw', 'client', 'at'],
    'Sends any request, such as an invalid one. Unless it gets a definite error, the checkers treat its effect as unknown.',
  );
}

const probeStep = recordSchema(
  { probe: { title: 'node', type: 'string', description: 'The node.' }, requirement },
  ['probe'],
  'Sends init to a node again, expects its reply, and waits until the system has settled. A node on stdio gets none.',
);

const AT_DESCRIPTIONS = [
  'The node that receives the request.',
  'The node that receives the request. Default: a node that holds the account.',
];

// biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
function operation(system: System<any> | undefined): GrammarSchema {
  if (system === undefined) return { type: ['string', 'object'] };
  const operations = Object.entries(system.operations);
  return {
    anyOf: [
      { title: 'operation', enum: operations.map(([name]) => name) },
      ...operations.map(([name, { says, arguments: schema }]) =>
        recordSchema({ [name]: schema as GrammarSchema }, [name], says),
      ),
    ],
  };
}

const after: GrammarSchema = {
  ...schemaRef('duration'),
  description:
    'Delays the operation from the start of the group. If its client is still busy, it waits. Default: no delay.',
};

const background: GrammarSchema = {
  type: 'boolean',
  description: "Starts the next step without waiting for this operation. The client's next operation does wait for it.",
};

const untilStep = recordSchema(
  {
    until: {
      description:
        'settled, serving, serving reads, a role such as "leader of g1", or a pattern for a message or local event.',
      anyOf: [
        { title: 'condition', type: 'string' },
        triggerPatternSchema('the first', 'A message or local event, counted from this step.'),
      ],
      examples: ['settled', 'leader of g1', '{message: TYPE, from: NODE}', '{event: KIND, node: NODE}'],
    },
    among: {
      ...listSchema({ title: 'node', type: 'string' }),
      uniqueItems: true,
      description: 'Waits until one of these nodes holds the role. Default: all nodes that can hold it.',
    },
    as: { ...schemaRef('id'), description: 'An alias by which later steps can name the node that holds the role now.' },
    others: { ...listSchema(schemaRef('id')), description: 'Aliases for the remaining nodes of "among", in order.' },
  },
  ['until'],
  'Waits until the system has settled or serves requests, a node holds a role, or a message or local event occurs.',
);

/** Returns the schema of `steps`. If `system` is undefined, any operation is accepted. */
// biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
export function stepsSchema(system: System<any> | undefined): GrammarSchema {
  const operation = operationStep(system, { background });
  const concurrent = operationStep(system, { after });
  const { acceptsRawRequests } = traitsOf(system?.spec);
  const items = {
    title: 'step',
    anyOf: [
      operation,
      recordSchema(
        { together: listSchema(acceptsRawRequests ? { anyOf: [concurrent, rawStep({ after })] } : concurrent) },
        ['together'],
        'Runs operations concurrently. The next step waits for all of them.',
      ),
      untilStep,
      recordSchema({ wait: schemaRef('duration') }, ['wait'], 'Waits for this long.'),
      recordSchema(
        {
          fault: schemaRef('stepFault'),
          as: { ...schemaRef('id'), description: 'A name by which "heal" can end the fault.' },
        },
        ['fault'],
        'Starts a fault. It lasts until a "heal" step ends it, or until the last step is done.',
      ),
      recordSchema({ heal: schemaRef('id') }, ['heal'], 'Ends the fault that an earlier step started under this name.'),
      MOVE_STEP,
      RESHARD_STEP,
      ...(acceptsRawRequests ? [rawStep({ background }), probeStep] : []),
    ],
    examples: [
      '{client: c1, at: n1, do: OPERATION}',
      '{together: [...]}',
      '{until: settled}',
      '{wait: 2s}',
      '{fault: FAULT, as: NAME}',
      '{heal: NAME}',
    ],
  };
  return { ...listSchema(items), examples: ['[{client: c1, at: n1, do: OPERATION}]'] };
}

const state: GrammarSchema = recordSchema(
  {
    balances: {
      description: 'The expected final balances by account. Accounts that are not listed may have any balance.',
      type: 'object',
      minProperties: 1,
      additionalProperties: schemaRef('amountRule'),
    },
  },
  ['balances'],
);

export const FINALLY_SCHEMA: GrammarSchema = {
  description: 'The expected final state, or {anyOf: [...]} to allow several.',
  anyOf: [state, recordSchema({ anyOf: listSchema(state) }, ['anyOf'], 'Any one of these states is accepted.')],
  examples: ['{balances: {n1: 10}}', '{anyOf: [{balances: {n1: 10}}, {balances: {n1: 6}}]}'],
};

/** The value of `setup`. */
export const REQUEST_LIST_SCHEMA = listSchema({
  anyOf: [
    { type: 'string' },
    { type: 'object', additionalProperties: { type: 'object' }, minProperties: 1, maxProperties: 1 },
  ],
});

const USER_NAME: GrammarSchema = { title: 'user', type: 'string', pattern: '^[^\\s{}]+$', examples: ['ann'] };

export function usersSchema(description: string): GrammarSchema {
  return {
    description,
    anyOf: [USER_NAME, { ...listSchema(USER_NAME), uniqueItems: true }],
    examples: ['ann', '[ann, bob]'],
  };
}

/** An entry that is just `{user: ARGUMENTS}` sends an operation of that name. `validateGiven` requires one operation in each entry. */
export const GIVEN_SCHEMA = listSchema({
  anyOf: [
    { type: 'string' },
    {
      type: 'object',
      properties: {
        user: {
          description: 'The user who sends it. With a list, each does, and `{user}` in its arguments is the name.',
          anyOf: [...(usersSchema('').anyOf as GrammarSchema[]), { type: 'object' }],
        },
      },
      patternProperties: {
        '^(?!user$)': {
          title: 'OPERATION',
          description: 'Its arguments.',
          type: ['object', 'null'],
          examples: ['OPERATION'],
        },
      },
      additionalProperties: false,
      minProperties: 1,
    },
  ],
  examples: ['login', '{login: {name: ann}}', '{login: {}, user: [ann, bob]}'],
});
