import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import { shrink } from './shrink.js';

/** Shrinks a run on three clusters, in which g1 starts with the accounts 1 to 4. Returns the remaining steps. */
async function shrinkSteps(mutant: string, rule: string, steps: string): Promise<unknown> {
  const text = `scenario: s
system: paxos-bank
nodes: {count: 3, run: {mutant: ${mutant}}}
config: {clusters: 3, items: 12}
steps: ${steps}`;
  return (await shrink(parseScenario(text, 's.yaml', SCENARIO_CONTEXT), rule))?.document.steps;
}

test('a move shrinks to a plain migration of the one account that matters', async () => {
  const steps = `
  - {client: c1, do: {transfer: {from: 2, to: 4, amount: 1}}}
  - {move: {accounts: [1, 2, 3], to: g2}}`;
  expect(await shrinkSteps('version-reset', 'resharding/state', steps)).toMatchObject([
    { do: { transfer: { from: '2' } } },
    { do: { migrate: { accounts: ['2'], from: 'g1', to: 'g2' } } },
  ]);
});

test('a migration that does not matter is removed, although a request went to the new owner', async () => {
  const steps = `
  - {move: {accounts: [1], to: g2, notifyClients: true}}
  - {client: c1, do: {transfer: {from: 1, to: 9, amount: 1}}}`;
  expect(await shrinkSteps('other-amount-prepared', 'atomic-commit/terms', steps)).toEqual([
    { client: 'c1', do: { transfer: { from: '1', to: '9', amount: 1 } } },
  ]);
});
