import { OWN_SCENARIO_CONTEXT, SCENARIO_CONTEXT } from '../run/open-scenario.js';
import { addSecrets, addSecretVariables, resetSecrets } from '../support/secrets/redact.js';
import { parseScenario } from './parse.js';

beforeEach(() => addSecrets([{ name: 'A_TOKEN', value: 'made-up-of-the-shell', isWithheld: true }]));
afterEach(resetSecrets);

function parse(run: object, isFile: boolean, registries = SCENARIO_CONTEXT) {
  const text = JSON.stringify({ scenario: '<masked A_TOKEN>', system: 'echo', nodes: { run }, workload: {} });
  return parseScenario(text, 'saved.yaml', registries, undefined, { isFile });
}

const UNLISTED = { command: ['node', '<masked A_TOKEN>'] };
const LISTED = { command: ['node'], inheritEnv: ['A_TOKEN'] };

test('a file gets a secret of the shell only if it lists the variable', () => {
  expect(parse(LISTED, true).name).toBe('made-up-of-the-shell');
  expect(() => parse(UNLISTED, true)).toThrow(/saved.yaml:1:\d+: the secret A_TOKEN was removed/);
});

test('the scenario of a history or a job cannot list it', () => {
  expect(parse(LISTED, false).name).toBe('<masked A_TOKEN>');
});

test("a secret of the system file is filled in, and not the shell's of that name", () => {
  addSecretVariables({ A_TOKEN: 'made-up-of-the-file' });
  expect(parse(UNLISTED, true).name).toBe('made-up-of-the-file');
});

test('a command, and a text that was just written, get the secrets that they name', () => {
  expect(parse(UNLISTED, false).nodes[0]!.run).toMatchObject({ command: ['node', 'made-up-of-the-shell'] });
  expect(parse(UNLISTED, true, OWN_SCENARIO_CONTEXT).name).toBe('made-up-of-the-shell');
});
