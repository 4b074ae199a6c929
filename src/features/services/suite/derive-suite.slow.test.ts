import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type RedisService,
  type RedisTask,
  traceRedisService,
} from '../../../../test/support/fake-service/script-tracer.js';
import { historyFromEvents } from '../../../history/io/hand-written.js';
import { openSystemFile } from '../../../run/open-system.js';
import { assumeMemberProfile } from '../../search/generate/profile.js';
import { createPilotScenario } from '../../search/generate/setups.js';
import { createRealTimeTracer } from '../conform/script-tracers.js';
import type { TracedRun } from '../model/traced-run.js';
import { deriveSuite } from './derive-suite.js';
import type { SuiteInputs } from './suite.js';

// Which scenarios a service with rules gets, and when its suite must not pass. None of the scenarios is run.

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'derive-suite-')));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, 'system.yaml'),
  `name: shop
operations: {pay: {http: POST /pay}}
tolerates: {crashes: true}
members: {count: 2, command: shop, ports: [http], groups: {store: {use: redis}}}`,
);
const SYSTEM = openSystemFile(join(folder, 'system.yaml'));

function createInputs(isSimulated: boolean): SuiteInputs {
  const setup = { nodes: 2 };
  const pilot = createPilotScenario(SYSTEM, setup, {}, isSimulated);
  return { pilot, setup, profile: assumeMemberProfile(false, ['crash'], isSimulated), hasAddedCheckers: true };
}

const derive = (service: RedisService) =>
  deriveSuite(createInputs(true), async (scenario) => traceRedisService(service, scenario));

function* payUnderLock(): RedisTask {
  yield 'SET lock';
  yield 'SET paid';
  yield 'DEL lock';
}

describe('a suite cannot pass', () => {
  function* refuse(): RedisTask {
    yield 'GET booking';
    return 404;
  }
  function* writeNothing(): RedisTask {
    yield 'GET booking';
  }

  test.each([
    ['it was refused', refuse],
    ['it wrote nothing', writeNothing],
  ])('if an update never does anything: %s', async (why, pay) => {
    const { whyUnknown } = await derive({ pay });
    expect(whyUnknown).toContain(`"pay" never did anything, alone or after the other updates: ${why}`);
  });

  test('if a member bypasses its proxy, although its rules can do without a trace that merely fails', async () => {
    async function deriveThroughProxies(traced: TracedRun | string) {
      const notices: string[] = [];
      const { signal } = new AbortController();
      const attempt = async () => traced;
      const tracer = createRealTimeTracer(attempt, 1, signal, (text) => notices.push(text));
      const { whyUnknown } = tracer.explain(await deriveSuite(createInputs(false), tracer.trace));
      return { whyUnknown, notices };
    }
    const bypass = 'n1 connected to store1 without its proxy';
    const log = historyFromEvents({}, [{ v: 'run', k: 'member-output', body: JSON.stringify({ bypass }) }]);
    expect(await deriveThroughProxies({ log })).toEqual({
      whyUnknown: expect.stringContaining('a run through proxies did not finish'),
      notices: [expect.stringContaining(bypass)],
    });
    expect((await deriveThroughProxies('it ended early')).whyUnknown).toBeUndefined();
  });
});

describe('the recovery from a crash that leaves a lock behind', () => {
  async function listRecoveryTitles(service: RedisService): Promise<string[]> {
    const { scenarios, whyUnknown } = await derive(service);
    expect(whyUnknown).toBeUndefined();
    return scenarios.filter(({ name }) => name.startsWith('recovery ')).map(({ scenario }) => scenario.name);
  }

  test('gets a second crash, and a race of two members that restart together', async () => {
    function* restart(): RedisTask {
      if ((yield 'GET lock') === 'nil') return;
      yield 'DEL lock';
      yield 'SET refunded';
    }
    const titles = await listRecoveryTitles({ pay: payUnderLock, restart });
    const crash = 'pay: crash of n1 after SET lock and before SET paid';
    expect(titles).toContain(`${crash}, then crash of n1 after DEL lock and before SET refunded`);
    expect(titles).toContain(`${crash}, and of n2, then n1 is held at DEL lock until n2 reaches SET refunded`);
  });

  test('races a takeover with another request that has been waiting for the lock', async () => {
    function* pay(): RedisTask {
      if ((yield 'GET lock') !== 'nil') {
        yield 1500;
        if ((yield 'GET lock') !== 'nil') yield 'DEL lock';
      }
      yield* payUnderLock();
    }
    expect(await listRecoveryTitles({ pay })).toContainEqual(
      expect.stringMatching(/, then n2 is held at DEL lock until a waiting pay reaches SET paid$/),
    );
  });
});
