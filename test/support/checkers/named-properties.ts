import { globSync } from 'node:fs';
import { basename } from 'node:path';

/** The folders below checkers/ that decide each property in the README's table. */
export const PROPERTY_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  'causal-delivery': ['causal-order'],
  'read-your-writes': [
    'read-your-writes',
    'more/monotonic-reads',
    'more/monotonic-writes',
    'more/writes-follow-reads',
    'evidence/versions',
    'engines/versions',
  ],
  'snapshot-consistency': ['snapshot-consistency'],
  'mutual-exclusion': ['mutual-exclusion'],
  serializability: ['serializability', 'engines/transactions'],
  'money-conservation': ['money-conservation'],
};

/** Returns the checkers in the folders of a property, beginning with its own. */
export function listPropertyCheckers(property: string): string[] {
  const others = PROPERTY_FOLDERS[property].filter((folder) => folder.startsWith('more/'));
  return [property, ...others.map((folder) => basename(folder))];
}

/** These files test many checkers. The title of each test names its checker. */
export const SHARED_CHECKER_TESTS = [
  'test/contracts/checkers/contract.slow.test.ts',
  'test/contracts/checkers/explanations.test.ts',
  'test/contracts/checkers/golden.slow.test.ts',
  'test/contracts/checkers/variants.slow.test.ts',
  'test/contracts/verdicts/hazards.slow.test.ts',
];

const MEMBER_TESTS = 'checkers/verdict/member-evidence.test.ts';
const OTHER_TESTS: Readonly<Record<string, readonly string[]>> = {
  'read-your-writes': ['test/contracts/checkers/session-guarantees.slow.test.ts'],
  'causal-delivery': [MEMBER_TESTS],
  'snapshot-consistency': [MEMBER_TESTS],
  'mutual-exclusion': [MEMBER_TESTS],
  serializability: ['test/features/logs/imported-logs.test.ts'],
  'money-conservation': ['test/features/logs/imported-logs.test.ts'],
};

/** Returns the test files of a property. */
export function listPropertyTests(root: string, property: string): string[] {
  const outside = [...SHARED_CHECKER_TESTS, ...(OTHER_TESTS[property] ?? [])];
  const inside = PROPERTY_FOLDERS[property].map((folder) => `checkers/${folder}/**/*.test.ts`);
  return [...globSync(inside, { cwd: root }).sort(), ...outside];
}
