import type { CompleteRegistries } from '../registries.js';
import { embedSchema, type GrammarSchema, listSchema, recordSchema } from './definitions.js';

export function checksSchema(registries: CompleteRegistries): GrammarSchema {
  const names = Object.keys(registries.checkers);
  return {
    description:
      'The checks to run, each as a checker name or as {name: options}. The name "default" stands for the system\'s own checks, which also run if there is no list. protocol, progress and the checks that a system file names always run.',
    ...listSchema({
      title: 'check',
      anyOf: [
        { title: 'checker', enum: [...names, 'default'] },
        ...Object.entries(registries.checkers).map(([name, { options }]) =>
          recordSchema({ [name]: checkOptionsSchema(options) }, [name]),
        ),
      ],
    }),
    examples: ['[CHECKER, {CHECKER: {OPTION: VALUE}}]'],
  };
}

/** Adds `optional` to the options of a checker. */
export function checkOptionsSchema(options: object = recordSchema({}, [])): GrammarSchema {
  const schema = embedSchema(options);
  const optional = { description: 'Lets the run pass, with a note, if this check is undecided.', type: 'boolean' };
  return { ...schema, properties: { ...(schema.properties as object), optional } };
}

export function expectationSchema(registries: CompleteRegistries): GrammarSchema {
  return {
    description: 'The expected verdict of the run. {fail: [...]} means that exactly these rules are violated.',
    anyOf: [
      { enum: ['pass', 'unknown'] },
      recordSchema(
        { fail: { ...listSchema({ title: 'rule', enum: rulesOf(registries) }), examples: ['[CHECKER/RULE]'] } },
        ['fail'],
      ),
    ],
    default: 'pass',
    examples: ['pass', 'unknown', '{fail: [CHECKER/RULE]}'],
  };
}

function rulesOf(registries: CompleteRegistries): string[] {
  return Object.entries(registries.checkers).flatMap(([name, { rules }]) =>
    Object.keys(rules).map((rule) => `${name}/${rule}`),
  );
}
