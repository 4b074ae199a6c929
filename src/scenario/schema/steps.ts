import type { System } from '../../systems/system.js';
import { type GrammarSchema, listSchema, recordSchema, schemaRef } from './definitions.js';

/** Words for the outcome of an operation. */
export const STEP_OUTCOMES = ['ok', 'refused', 'fail', 'info'] as const;

const values: GrammarSchema = {
  description: 'Values of the result, by field.',
  type: 'object',
  minProperties: 1,
  additionalProperties: schemaRef('valueRule'),
};

const outcome: GrammarSchema = {
  description:
    'ok: done, and not refused; refused: answered with a refusal; fail: provably no effect; info: no answer, or none ' +
    'that proves anything.',
  anyOf: [{ title: 'outcome', enum: STEP_OUTCOMES }, values],
  examples: [...STEP_OUTCOMES, '{balance: 10}'],
};

const expected: GrammarSchema = {
  description: 'The outcome that it must have, or {anyOf: [...]} to allow several.',
  anyOf: [{ title: 'outcome', enum: STEP_OUTCOMES }, recordSchema({ anyOf: listSchema(outcome) }, ['anyOf']), values],
  examples: [...STEP_OUTCOMES, '{anyOf: [ok, refused]}', '{result: applied}', '{balance: {between: [10, 19]}}'],
};

/** One operation of one client; its arguments are those of the system. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
function operationStep(system: System<any> | undefined, more: Record<string, GrammarSchema> = {}): GrammarSchema {
  const isGrouped = system?.groups !== undefined;
  return recordSchema(
    {
      client: {
        ...schemaRef('id'),
        description: 'Who asks: a name of your choice, which keeps its session from step to step.',
      },
      at: { title: 'node', type: 'string', description: AT_DESCRIPTIONS[Number(isGrouped)]! },
      do: operation(system),
      as: { ...schemaRef('id'), description: 'A name for this step in messages.' },
      expect: expected,
      ...more,
    },
    isGrouped ? ['client', 'do'] : ['client', 'at', 'do'],
  );
}

const AT_DESCRIPTIONS = ['The node asked.', 'The node asked; default: one that holds the account.'];

// biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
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
    'So long after the group begins; a client that is still busy then asks as soon as it is free. Default: at once.',
};

/** The list of steps; without a system, any operation will do. */
// biome-ignore lint/suspicious/noExplicitAny: each system has its own type of configuration, which only it reads.
export function stepsSchema(system: System<any> | undefined): GrammarSchema {
  const operation = operationStep(system);
  const items = {
    title: 'step',
    anyOf: [
      operation,
      recordSchema(
        { together: listSchema(operationStep(system, { after })) },
        ['together'],
        'Started at the same time, or each so long "after" that; the next step waits for all of them.',
      ),
      recordSchema({ until: { enum: ['settled'] } }, ['until'], 'Waits until nothing is on its way any more.'),
      recordSchema({ wait: schemaRef('duration') }, ['wait']),
      recordSchema(
        { fault: schemaRef('stepFault'), as: { ...schemaRef('id'), description: 'A name, by which "heal" ends it.' } },
        ['fault'],
        'Begins a fault here, between two steps. It lasts until "heal" ends it, or to the end of the steps.',
      ),
      recordSchema(
        { heal: { ...schemaRef('id'), description: 'The name of the fault.' } },
        ['heal'],
        'Ends a fault of a step.',
      ),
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
      description: 'Balances at the end, by account; accounts that are not named are free.',
      type: 'object',
      minProperties: 1,
      additionalProperties: schemaRef('amountRule'),
    },
  },
  ['balances'],
);

export const FINALLY_SCHEMA: GrammarSchema = {
  description: 'The state at the end, or {anyOf: [...]} to allow several.',
  anyOf: [state, recordSchema({ anyOf: listSchema(state) }, ['anyOf'])],
  examples: ['{balances: {n1: 10}}', '{anyOf: [{balances: {n1: 10}}, {balances: {n1: 6}}]}'],
};
