import {
  add,
  type FakeMember,
  type FakeService,
  type FakeTask,
  get,
  set,
  setIfAbsent,
  sleep,
} from '../../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../../test/support/fake-service/run-fake.js';

// In each service, `pay` starts a job, and `cancel` meets it. A key such as `order.note` is a column of the table `order`.

const tableOf = (key: string) => key.split('.')[0];

const NEW = 1;
const PACKED = 2;
const CANCELLED = 3;

function* cancelAlways(): FakeTask {
  yield* set('state', CANCELLED);
  yield* add('refunds', 1);
}

function compareWithJob(
  job: (member: FakeMember) => FakeTask,
  cancel: FakeService['pay'] = cancelAlways,
  follows = true,
  ignore: string[] = [],
) {
  function* startLater(member: FakeMember): FakeTask {
    yield* sleep(5);
    yield* job(member);
  }
  function* pay(member: FakeMember): FakeTask {
    yield* set('state', NEW);
    member.spawn(startLater(member));
  }
  return compareFakeService(
    { pay, cancel, tableOf },
    createFakeScenario(['pay', 'cancel'], { follows, compare: { ignore } }),
  );
}

function* pack(): FakeTask {
  if ((yield* get('state')) === NEW) yield* set('state', PACKED);
}

function* lock({ memory }: FakeMember, task: FakeTask): FakeTask {
  while (memory.lock) yield* sleep(1);
  memory.lock = 1;
  yield* task;
  memory.lock = 0;
}

test('a job that acts on what it read before the request is found, and compared with both serial runs', () => {
  const { rule, test: trial, serial } = compareWithJob(pack);
  expect([rule, trial?.name]).toEqual(['no-serial-order', 'pay held at SET state #2']);
  expect(serial?.map(({ title }) => title).sort()).toEqual([
    'pay, then cancel after its background work',
    'pay, then cancel before its background work at GET state',
  ]);
});

test('reloading the data before the write does not hide that', () => {
  function* packWithReload(): FakeTask {
    if ((yield* get('state')) !== NEW) return;
    yield* get('state');
    yield* set('state', PACKED);
  }
  expect(compareWithJob(packWithReload).rule).toBe('no-serial-order');
});

test('a lock in memory passes, although no request can overtake its holder', () => {
  const result = compareWithJob(
    (member) => lock(member, pack()),
    (member) => lock(member, cancelAlways()),
  );
  expect(result.verdict).toBe('pass');
});

test('a request may come between two jobs', () => {
  function* mailAndPack(): FakeTask {
    if (!(yield* get('decision'))) yield* add('mails', 1);
    yield* sleep(5);
    if (!(yield* get('decision')) && (yield* setIfAbsent('decision', PACKED))) yield* add('parcels', 1);
  }
  function* cancel(): FakeTask<number> {
    return (yield* setIfAbsent('decision', CANCELLED)) ? 200 : 409;
  }
  expect(compareWithJob(mailAndPack, cancel).verdict).toBe('pass');
});

describe('in an ordinary race, an update that needs the other may precede its job', () => {
  function* cancel(): FakeTask<number> {
    return (yield* get('state')) && (yield* setIfAbsent('decision', CANCELLED)) ? 200 : 409;
  }
  function* claim(): FakeTask {
    if (yield* setIfAbsent('decision', PACKED)) yield* add('parcels', 1);
  }
  function* checkAndClaim(): FakeTask {
    if (yield* get('decision')) return;
    yield* set('decision', PACKED);
    yield* add('parcels', 1);
  }

  test('so a conditional write passes', () => expect(compareWithJob(claim, cancel, false).verdict).toBe('pass'));
  test('but a stale one fails', () => expect(compareWithJob(checkAndClaim, cancel, false).verdict).toBe('fail'));

  function* cancelIfFound(): FakeTask<number> {
    if (!(yield* get('state'))) return 404;
    return (yield* setIfAbsent('decision', CANCELLED)) ? 200 : 409;
  }

  test('so does a job that trusts its check, and ignores that its claim has failed', () => {
    function* checkAndIgnoreClaim(): FakeTask {
      if (yield* get('decision')) return;
      yield* setIfAbsent('decision', PACKED);
      yield* add('parcels', 1);
    }
    expect(compareWithJob(checkAndIgnoreClaim, cancelIfFound, false).verdict).toBe('fail');
  });

  // A job that only records its run has the same traffic and data as one that ships, so the user must name that record.
  test('a job that carries on after it has lost its claim fails, unless what it writes is ignored', () => {
    function* claimAndCount(): FakeTask {
      yield* setIfAbsent('decision', PACKED);
      yield* add('runs', 1);
    }
    expect(compareWithJob(claimAndCount, cancelIfFound, false).text).toMatch(
      /^fail.*The job of pay changed nothing with SETNX decision, but still wrote to runs/,
    );
    expect(compareWithJob(claimAndCount, cancelIfFound, false, ['runs']).verdict).toBe('pass');
  });

  test('a job may record its run if it omits the work', () => {
    function* claimPackAndCount(): FakeTask {
      yield* claim();
      yield* add('runs', 1);
    }
    expect(compareWithJob(claimPackAndCount, cancelIfFound, false).verdict).toBe('pass');
  });

  test('a job may write another column of the row instead', () => {
    function* cancelOrder(): FakeTask<number> {
      if (!(yield* get('state'))) return 404;
      return (yield* setIfAbsent('order.decision', CANCELLED)) ? 200 : 409;
    }
    function* claimOrNote(): FakeTask {
      if (!(yield* setIfAbsent('order.decision', PACKED))) yield* setIfAbsent('order.skipped', 1);
    }
    expect(compareWithJob(claimOrNote, cancelOrder, false).verdict).toBe('pass');
  });

  test('also if the update gets "not found" when it comes first', () => {
    const listRule = (job: () => FakeTask) => compareWithJob(job, cancelIfFound, false).rule;
    expect([listRule(claim), listRule(checkAndClaim)]).toEqual([undefined, 'both-succeeded']);
  });
});

describe('so may an update that also works alone', () => {
  function* cancel(): FakeTask<number> {
    if (!(yield* setIfAbsent('decision', CANCELLED))) return 409;
    if (yield* get('state')) yield* add('refunds', 1);
    return 200;
  }
  function* claim(): FakeTask {
    if (yield* setIfAbsent('decision', PACKED)) yield* add('parcels', 1);
  }

  test('if the job then gives up', () => expect(compareWithJob(claim, cancel, false).verdict).toBe('pass'));
  test('but not if it carries on', () =>
    expect(compareWithJob(() => set('decision', PACKED), cancel, false).verdict).toBe('fail'));
});

describe('in an ordinary race, a job that first writes shared data', () => {
  function* cancel(): FakeTask<number> {
    if (!(yield* get('state'))) return 404;
    return (yield* setIfAbsent('decision', CANCELLED)) ? 200 : 409;
  }
  function* cancelIfFound(): FakeTask<number> {
    if (!(yield* get('state'))) return 404;
    yield* set('decision', CANCELLED);
    return 200;
  }
  const markingBefore = (mayPack: () => FakeTask<boolean>) =>
    function* () {
      yield* add('state', 10);
      if (yield* mayPack()) yield* add('parcels', 1);
    };
  function* isOpen(): FakeTask<boolean> {
    return !(yield* get('decision'));
  }

  test('gives up if it then loses its claim', () => {
    const job = markingBefore(() => setIfAbsent('decision', PACKED));
    expect(compareWithJob(job, cancel, false).verdict).toBe('pass');
  });

  test('gives up if it then sees the cancellation', () => {
    expect(compareWithJob(markingBefore(isOpen), cancelIfFound, false).verdict).toBe('pass');
  });
});

describe('two withdrawals must not both succeed because a job has yet to debit the first', () => {
  function* withdraw(): FakeTask<number> {
    if (!(yield* get('state'))) return 404;
    if ((yield* get('balance')) < 70) return 409;
    yield* add('balance', -70);
    return 200;
  }

  test.each([
    ['does nothing else', undefined, undefined],
    ['then omits the reward', 'reward.points', undefined],
    ['then replaces the reward', 'reward.points', 'reward.denials'],
  ])('even if that job %s', (_, usually, ifOverdrawn) => {
    function* debit(): FakeTask {
      yield* sleep(5);
      const counter = (yield* add('balance', -60)) > 0 ? usually : ifOverdrawn;
      if (counter) yield* add(counter, 1);
    }
    function* pay({ spawn }: FakeMember): FakeTask {
      yield* set('balance', 100);
      yield* set('state', NEW);
      spawn(debit());
    }
    const scenario = createFakeScenario(['pay', 'cancel']);
    expect(compareFakeService({ pay, cancel: withdraw, tableOf }, scenario).verdict).toBe('fail');
  });
});

test('a request that is refused at every moment leaves the run undecided', () => {
  function* refuse(): FakeTask<number> {
    yield* get('state');
    return 409;
  }
  expect(compareWithJob(pack, refuse).text).toMatch(/"cancel" returned .*409.*cancel is always refused/);
});

describe.each([true, false])('an update that works only before a job gets its faults (follows: %s)', (follows) => {
  function* ship(): FakeTask {
    yield* sleep(5);
    yield* setIfAbsent('decision', PACKED);
  }
  function* pay({ spawn }: FakeMember): FakeTask {
    yield* set('state', NEW);
    spawn(ship());
  }
  function compareWithFaults(refund: () => FakeTask) {
    function* cancel(): FakeTask<number> {
      if (!(yield* get('state'))) return 404;
      if (!(yield* setIfAbsent('decision', CANCELLED))) return 409;
      yield* refund();
      return 200;
    }
    return compareFakeService({ pay, cancel }, createFakeScenario(['pay', 'cancel'], { follows, earlyFaults: true }));
  }

  test('so a second write that a fault can lose is found', () => {
    const { rule, test: trial, text } = compareWithFaults(() => set('refund', 1));
    expect([rule, trial?.isEarlyFault]).toEqual(['not-atomic', true]);
    expect(text).toContain('cancel, sent before the background work of pay,');
  });
});
