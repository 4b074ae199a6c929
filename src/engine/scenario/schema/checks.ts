import type { CompleteRegistries } from '../registries.js';
import { embedSchema, type GrammarSchema, listSchema, recordSchema } from './definitions.js';

export function checksSchema(registries: CompleteRegistries): GrammarSchema {
  const names = Object.keys(registries.checkers);
  return {
    description:
      'The checks to run, each as a checker name or as {name: options}. The name "default" stands for the system\'s own checks, which also run if there is no list.',
    ...listSchema({
      title: 'check',
      anyOf: [
        { title: 'checker', enum: [...names, 'default'] },
        ...Object.entries(registries.checkers).map(([name, { options }]) =>
          recordSchema({ [name]: options === undefined ? recordSchema({}, []) : embedSchema(options) }, [name]),
        ),
      ],
    }),
    examples: ['[CHECKER, {CHECKER: {OPTION: VALUE}}]'],
  };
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
  return Object.entries(registries.checkers).flatMap(([name, { rules }]) => rules.map((rule) => `${name}/${rule}`));
}
