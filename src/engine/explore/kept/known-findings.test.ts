import fc from 'fast-check';
import { formatFindingId } from '../../../../checkers/core/finding-id.js';
import { nameCrash } from '../../../../checkers/protocol/crash-name.js';
import { addSecretVariables, maskSecrets, resetSecrets } from '../../../support/redact.js';
import { createSeedTally } from '../tally.js';
import { digestFinding, isKeptFinding, setAsideKnown } from './known-findings.js';

test('a known crash explains a timeout in its run, but no stale read', () => {
  const ids = ['protocol/died "KeyError: *"', 'linearizability/no-order', 'progress/silent'];
  const rules = Object.fromEntries(ids.map((id) => [id, { runs: 1, seeds: [1], summary: id }]));
  const tally = setAsideKnown({ ...createSeedTally(), runs: 1, rules }, [digestFinding(ids[0])]);
  expect([Object.keys(tally.rules), tally.knownRuns]).toEqual([['linearizability/no-order'], 0]);
});

test('a crash in another function is a rename only after the same operations', () => {
  const [kept, found] = ['merge', 'split'].map((name) => `protocol/died "KeyError: * (in ${name})"`);
  expect([true, false].map((isSame) => isKeptFinding(kept, found, isSame))).toEqual([true, false]);
});

test.each([
  ['Error: postgres is closed (in handle)', true],
  ['Error: postgres is closed (in flush)', false],
  ['Error: the log file is closed (in handle)', false],
])('a stored * may be a secret of an earlier release, so "%s" is known: %s', (name, isKnown) =>
  expect(isKeptFinding('protocol/died "Error: * is closed (in handle)"', `protocol/died "${name}"`, true)).toBe(
    isKnown,
  ),
);

afterEach(resetSecrets);

test('secrets change neither the name of a crash nor whether it is known', () => {
  const words = fc.shuffledSubarray(['postgres', 'redis', 'pool', 'is closed', 'hunter2', 'Open-Sesame'], {
    minLength: 1,
  });
  const idOf = (message: string) =>
    formatFindingId({
      rule: 'protocol/died',
      name: nameCrash(`code 1: x\nError: ${message}\n    at handle (file:///a/n.mjs:7:26)\n\nNode.js v24.1.0`)!,
    });
  function setSecrets(values: string[]): void {
    resetSecrets();
    for (const value of values) addSecretVariables({ DB_PASSWORD: value });
  }
  const property = fc.property(words, words, words, words, (first, second, whenKept, now) => {
    const messages = [first.join(' '), second.join(' ')];
    setSecrets([]);
    const ids = messages.map(idOf);
    setSecrets(whenKept);
    const stored = maskSecrets(ids[0]);
    setSecrets(now);
    expect(messages.map(idOf)).toEqual(ids);
    expect(isKeptFinding(stored, ids[0], true)).toBe(true);
    const run = { ...createSeedTally(), runs: 1, rules: { [ids[1]]: { runs: 1, seeds: [1], summary: '' } } };
    expect(setAsideKnown(run, [digestFinding(ids[0])]).knownRuns).toBe(Number(ids[0] === ids[1]));
  });
  fc.assert(property, { seed: 1, numRuns: 100 });
});
