import { TEST_REGISTRIES } from '../../test/support/scenario/registries.js';
import { withNodeCommand, withSeed } from './overrides.js';
import { parseScenario } from './parse.js';

const TEXT = 'scenario: x\nsystem: tiny-bank\nworkload: {}\nnodes: {count: 2, n2: {run: {mutant: forgetful}}}\n';
const scenario = Object.freeze(parseScenario(TEXT, 'a.yaml', TEST_REGISTRIES));

test('another seed is the same as one written in the file', () => {
  expect(withSeed(scenario, 42)).toEqual(parseScenario(`${TEXT}seed: 42\n`, 'a.yaml', TEST_REGISTRIES));
});

test('a program as every node is the same as one written in the file', () => {
  const written = TEXT.replace('n2: {run: {mutant: forgetful}}', 'run: {command: [python3, a.py]}');
  // A scenario says besides where in the file the program stands.
  expect(parseScenario(written, 'a.yaml', TEST_REGISTRIES)).toMatchObject(
    withNodeCommand(scenario, ['python3', 'a.py']),
  );
});

test('a program cannot be a node of a scenario for the simulator', () => {
  expect(() => withNodeCommand({ ...scenario, host: 'sim' }, ['a'])).toThrow(
    'a.yaml: says "host: sim", and a program of yours cannot run in the simulator\n' +
      '  expected a scenario with host: any or host: nats',
  );
});
