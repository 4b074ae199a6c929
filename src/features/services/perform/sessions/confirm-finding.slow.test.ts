import { type FakeService, set } from '../../../../../test/support/fake-service/program.js';
import {
  createFakeScenario,
  describeFakeRun,
  runFakeService,
} from '../../../../../test/support/fake-service/run-fake.js';
import { ATOMIC, createRepairingService, LOST_UPDATE } from '../../../../../test/support/fake-service/services.js';
import type { RunResult } from '../../../../run/result.js';
import { type ScenarioTrials, trialsOf } from '../../definition/trials.js';
import { confirmByReruns } from './confirm-finding.js';

const RACE = createFakeScenario(['pay', 'pay']);
const FAULTS = createFakeScenario(['pay']);

/** Returns the verdict that replaces that of `screened`, and the trials of each further run, which `service` serves. */
async function confirm(screened: RunResult, service: FakeService) {
  const reruns: (ScenarioTrials | undefined)[] = [];
  const result = await confirmByReruns(screened, async (scenario) => {
    reruns.push(trialsOf(scenario));
    return runFakeService(service, scenario, screened.host);
  });
  return { verdict: result && describeFakeRun(result), reruns };
}

test('a finding is repeated once, in a run that begins with its trial', async () => {
  expect(await confirm(runFakeService(LOST_UPDATE, RACE), LOST_UPDATE)).toMatchObject({
    verdict: expect.stringMatching(/^fail: compare\/no-serial-order/),
    reruns: [{ first: 'at once' }],
  });
});

test.each([
  ['a pass', ATOMIC, RACE],
  ['a kept finding', LOST_UPDATE, createFakeScenario(['pay', 'pay'], { first: 'at once' })],
])('%s is not repeated', async (_name, service, scenario) => {
  expect(await confirm(runFakeService(service, scenario), service)).toEqual({ verdict: undefined, reruns: [] });
});

test.each(['sim', 'nats'] as const)('a race that does not repeat is undecided on the host %s', async (host) => {
  const { verdict } = await confirm(runFakeService(LOST_UPDATE, RACE, host), ATOMIC);
  expect(verdict).toMatch(/^unknown: .*but not in a run of its own/);
});

test('a finding that needed fresh members gets them again, if the second run takes the cached value for a generated one', async () => {
  const caching = (change: (value: number) => number): FakeService => ({
    *pay({ memory }) {
      const value = change(memory.value ?? 7);
      yield* set('value', value);
      memory.value = value;
    },
  });
  const counting = caching((value) => value + 1);
  const scrambling = caching((value) => (1237 * value + 11) % 9973);
  expect(await confirm(runFakeService(counting, RACE), scrambling)).toMatchObject({
    verdict: expect.stringMatching(/^fail: compare\/no-serial-order/),
    reruns: [{ first: 'at once' }, { first: 'at once', fresh: true }],
  });
});

describe('a hurried run in real time', () => {
  const screen = (service: FakeService) => runFakeService(service, FAULTS, 'nats');

  test('does not accuse a service that only needs more time', async () => {
    const service = createRepairingService(15_000);
    expect(screen(service).verdict.verdict).toBe('fail');
    expect((await confirm(screen(service), service)).verdict).toMatch(/^pass; .*not with all of the patience/);
  });

  test('is confirmed if the patience does not suffice either', async () => {
    const service = createRepairingService(600_000);
    expect((await confirm(screen(service), service)).verdict).toMatch(/^fail: compare\/not-atomic/);
  });

  test('leaves a finding open if the patient run passes without waiting', async () => {
    const { verdict } = await confirm(screen(createRepairingService(600_000)), ATOMIC);
    expect(verdict).toMatch(/^unknown: .*but not in a run of its own/);
  });
});

test('a failure of another check may be a reaction to a restore, so it needs fresh members', async () => {
  const passed = runFakeService(ATOMIC, RACE);
  const screened: RunResult = { ...passed, verdict: { ...passed.verdict, verdict: 'fail' } };
  expect(await confirm(screened, ATOMIC)).toMatchObject({
    verdict: expect.stringMatching(/^pass; .*but not with fresh members/),
    reruns: [{ fresh: true }],
  });
});

test('if a finding on shared members does not repeat, the whole scenario decides on members of its own', async () => {
  expect(await confirm({ ...runFakeService(LOST_UPDATE, RACE), isExcerpt: true }, ATOMIC)).toEqual({
    verdict: expect.stringMatching(/^pass; .*on members that other scenarios had used, but not on new ones/),
    reruns: [
      expect.objectContaining({ first: 'at once' }),
      trialsOf(RACE),
      expect.objectContaining({ first: 'at once' }),
    ],
  });
});
