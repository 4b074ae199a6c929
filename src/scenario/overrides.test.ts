import { TEST_REGISTRIES } from '../../test/support/scenario/registries.js';
import { withNodeCommand, withSeed } from './overrides.js';
import { parseScenario } from './parse.js';

const TEXT = 'scenario: x\nsystem: tiny-bank\nworkload: {}\nnodes: {count: 2, n2: {run: {mutant: forgetful}}}\n';
const scenario = Object.freeze(parseScenario(TEXT, 'a.yaml', TEST_REGISTRIES));

test('withSeed equals setting the seed in the file', () => {
  expect(withSeed(scenario, 42)).toEqual(parseScenario(`${TEXT}seed: 42\n`, 'a.yaml', TEST_REGISTRIES));
});

test('withNodeCommand equals setting the command in the file', () => {
  const written = TEXT.replace('n2: {run: {mutant: forgetful}}', 'run: {command: [python3, a.py]}');
  // The parsed scenario also has the command's source position, hence the partial match.
  expect(parseScenario(written, 'a.yaml', TEST_REGISTRIES)).toMatchObject(
    withNodeCommand(scenario, ['python3', 'a.py']),
  );
});
