import { type GrammarSchema, recordSchema, schemaRef } from '../../../scenario/schema/definitions.js';

export const PROGRAM_SCHEMA: GrammarSchema = {
  description:
    'Runs the command of the only node as a whole program, which reads an assignment input and prints. It replaces workload and steps. The flag --program writes this key.',
  ...recordSchema(
    {
      name: {
        description: 'The name of the input file, without a folder.',
        type: 'string',
        pattern: '^(?!\\.\\.?$)[^/\\n\\u0000]{1,200}$',
        examples: ['input.txt'],
      },
      input: { description: 'The text of the input.', type: 'string' },
      sets: {
        description: 'The ranges of sets to check, each as its first and last number. The default is all sets.',
        type: 'array',
        items: { type: 'array', items: { type: 'integer', minimum: 0 }, minItems: 2, maxItems: 2 },
      },
      output: { description: 'The file that the program writes instead of printing.', type: 'string', minLength: 1 },
      patterns: { description: 'The text of a pattern file, for lines that are in no usual format.', type: 'string' },
      timeout: { description: 'How long the program may run. The default is 2m.', ...schemaRef('duration') },
    },
    ['name', 'input'],
  ),
};
