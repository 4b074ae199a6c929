import * as fc from 'fast-check';
import { digestFinding } from '../../../../checkers/base/finding-digest.js';
import { formatFindingId } from '../../../../checkers/base/finding-id.js';
import { nameCrash } from '../../../../checkers/more/protocol/crash-name.js';
import { addSecretVariables, maskSecrets, resetSecrets } from '../../../support/secrets/redact.js';
import { createSeedTally, type SeedTally } from '../explore/tally.js';
import { chooseSignatures, digestKeptFailure, isKeptFinding, setAsideKnown } from './known-findings.js';

const CRASH = 'protocol/died "KeyError: *"';

function failWith(ids: readonly string[]): SeedTally {
  const findings = ids.map((id, i) => [id, { runs: 1, seeds: [1], summary: id, followsOthers: i > 0 }]);
  return { ...createSeedTally(), runs: 1, rules: Object.fromEntries(findings) };
}

test('a known crash explains a timeout in its run, but no stale read', () => {
  const ids = [CRASH, 'linearizability/no-order', 'progress/silent'];
  const tally = setAsideKnown(failWith(ids), digestKeptFailure([CRASH], ids.slice(0, 2)));
  expect([Object.keys(tally.rules), tally.knownRuns]).toEqual([['linearizability/no-order'], 0]);
});

test('a kept failure excuses only what it shows, and only beside its own finding', async () => {
  const ids = [CRASH, 'consensus/agreement', 'exactly-once/lost', 'money-conservation/total'];
  const findings = fc.shuffledSubarray(ids, { minLength: 1 });
  const property = fc.property(findings, findings, (kept, found) => {
    const { rules, knownRuns } = setAsideKnown(failWith(found), digestKeptFailure([kept[0]], kept));
    const fresh = found.filter((id) => !kept.includes(id) || !found.includes(kept[0]));
    expect(Object.keys(rules)).toEqual(expect.arrayContaining(fresh));
    expect(knownRuns).toBe(Number(Object.keys(rules).length === 0));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a new finding that follows only a known one is kept in a file of its own', () => {
  const run = failWith([CRASH, 'exactly-once/lost', 'money-conservation/total']);
  const { rules } = setAsideKnown(run, digestKeptFailure([CRASH], [CRASH]));
  expect(Object.values(rules).map(({ followsOthers }) => followsOthers)).toEqual([undefined, true]);
});

test('a file that shows its finding only behind a known one does not make it known by itself', () => {
  const [cause, effect] = ['consensus/agreement', 'exactly-once/lost'];
  expect(chooseSignatures([effect], [cause, effect], [cause, effect])).toEqual([cause]);
  expect(chooseSignatures([cause], [cause, effect], [cause, effect])).toEqual([cause]);
  expect(chooseSignatures([effect], [cause, effect], [effect])).toEqual([effect]);
});

test('a known finding excuses no unmet expectation', () => {
  const unmet = { 'load.yaml:7': { runs: 1, seeds: [1], summary: 'expected 5, but got 3' } };
  const tally = setAsideKnown({ ...failWith([CRASH]), unmet }, digestKeptFailure([CRASH], [CRASH]));
  expect(tally).toMatchObject({ unmet, knownRuns: 0 });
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

test('secrets change neither the name of a crash nor whether it is known', async () => {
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
  await fc.assert(property, { seed: 1, numRuns: 100 });
});
