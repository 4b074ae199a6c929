import { BANK_SYSTEMS } from '../../banks/registry.js';
import { describeBankNode, readTypedBankNode } from './banks.js';
import type { ExampleLanguage, ExampleNode } from './example-node.js';
import type { StarterTexts } from './starter.js';

/** The example nodes of a family of built-in systems. */
export interface NodeExamples {
  name: string;
  systems: readonly string[];
  /** Throws UsageError if the system has no example in the language. */
  describe(system: string, language: ExampleLanguage, folder: string): ExampleNode;
  /** Returns the files of the node that uses `touchstone/node`. */
  readTypeScript(system: string): StarterTexts;
}

export const NODE_EXAMPLES: Readonly<Record<string, NodeExamples>> = {
  banks: {
    name: 'banks',
    systems: Object.keys(BANK_SYSTEMS),
    describe: (system, language, folder) => describeBankNode(BANK_SYSTEMS[system], language, folder),
    readTypeScript: (system) => readTypedBankNode(BANK_SYSTEMS[system]),
  },
};

export function examplesOf(system: string): NodeExamples {
  return Object.values(NODE_EXAMPLES).find(({ systems }) => systems.includes(system))!;
}
