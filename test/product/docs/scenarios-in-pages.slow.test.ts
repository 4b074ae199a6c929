import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withMutant } from '../../../src/scenario/overrides.js';
import { parseScenario, parseScenarios } from '../../../src/scenario/parse.js';
import { readRepositoryFile, repositoryFiles } from '../../../tools/lint/source-files.js';
import { parseCodeBlocks } from '../../support/docs/code-blocks.js';

/** A YAML block is a scenario unless its info string has a second word, as in "yaml workflow". */
const blocks = repositoryFiles()
  .filter((file) => /^(README|(specs|docs)\/.*)\.md$/.test(file))
  .flatMap((file) =>
    parseCodeBlocks(readRepositoryFile(file))
      .filter(({ info }) => /^ya?ml$/.test(info))
      .map(({ text, line }) => ({ file, text, where: `${file}:${line}` })),
  );

test('the documentation contains scenarios', () => {
  expect(blocks.map(({ file }) => file)).toEqual(
    expect.arrayContaining(['docs/concepts.md', 'specs/branch-bank/README.md']),
  );
});

test.each(blocks)('the scenario at $where meets its expectation', ({ file, text, where }) => {
  for (const scenario of parseScenarios(text, where, SCENARIO_CONTEXT)) {
    const { asExpected, verdict, unmet } = runInSimulation(scenario);
    expect({ asExpected, because: verdict.because, unmet }).toMatchObject({ asExpected: true, unmet: [] });
    if (file.startsWith('specs/')) expect(verdict.verdict).toBe('pass');
  }
});

const CHECKS_PAGE = 'docs/checks.md';
const violations = parseCodeBlocks(readRepositoryFile(CHECKS_PAGE)).filter(({ info }) => info === 'text violation');
const withMutants = blocks
  .filter(({ file }) => file === CHECKS_PAGE)
  .map((block, index) => ({
    ...block,
    mutant: /Fails with --mutant ([\w-]+)/.exec(block.text)![1]!,
    shown: violations[index]!.text.trim().replace(/\s+/g, ' '),
  }));

test('the guide has a scenario and a mutant for each of the six properties', () => {
  expect(withMutants).toHaveLength(6);
});

test.each(withMutants)('$mutant causes the violation shown after $where', ({ text, where, mutant, shown }) => {
  const scenario = parseScenario(text, where, SCENARIO_CONTEXT);
  const { checks } = runInSimulation(withMutant(scenario, mutant));
  const check = checks.find(({ checker }) => checker === scenario.checks[0]!.name)!;
  expect(check.violations.map(({ rule, summary }) => `FAIL ${check.checker}/${rule}: ${summary}`)).toContainEqual(
    expect.stringContaining(shown),
  );
});
