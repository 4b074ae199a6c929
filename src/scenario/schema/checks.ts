import type { CompleteRegistries } from '../registries.js';
import { embedSchema, type GrammarSchema, listSchema, recordSchema } from './definitions.js';

export function checksSchema(registries: CompleteRegistries): GrammarSchema {
  const names = Object.keys(registries.checkers);
  return {
    description: "Checks to run, by name or as {name: options}; default: all that the system's spec lists.",
    ...listSchema({
      title: 'check',
      anyOf: [
        { title: 'checker', enum: names },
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
    description: 'What the run must come to, default pass. {fail: [...]}: these rules are broken, and no others.',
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
