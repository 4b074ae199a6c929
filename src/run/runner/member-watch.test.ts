import type { Header } from '../../history/header.js';
import { minimalHeader } from '../../history/io/hand-written.js';
import { createEventQueue } from '../../hosts/sim/event-queue.js';
import { createMemberWatch } from './member-watch.js';
import type { RunContext } from './run-context.js';

const SECOND = 1e9;
const SECTIONS = {
  mutualExclusion: { request: 'want', enter: 'in', leave: 'out', key: 'lock' },
  snapshots: { begin: 'photo', record: 'saved' },
  postings: { post: 'post' },
};

/** An event is written as `SECOND MEMBER KIND [LOCK or TX]`. The system settles at second 10. Returns the second at which the wait ends. */
function findEndOfWait(events: readonly string[], sections: object = SECTIONS): number | undefined {
  const host = createEventQueue();
  const header = { ...minimalHeader(), nodes: ['n1', 'n2'], spec: { ...minimalHeader().spec, ...sections } };
  const watch = createMemberWatch(header as Header);
  for (const [second, member, kind, name] of events.map((text) => text.split(' '))) {
    const body = JSON.stringify({ member, event: { kind, lock: name, tx: name } });
    const k = kind === 'crashes' ? 'member-loss' : 'member-event';
    host.schedule(Number(second) * SECOND, () => watch.observe({ v: 'run', k, body }, host.now));
  }
  const run = { host, scenario: { limits: { quiet: SECOND, settle: 30 * SECOND } }, phase: () => 'settling' };
  let end: number | undefined;
  host.schedule(10 * SECOND, () =>
    watch.awaitOpenWork(run as unknown as RunContext, () => (end = host.now() / SECOND)),
  );
  while (host.step());
  return end;
}

const TURN = ['1 n1 in', '2 n1 out'];

test.each<[string, string[], number]>([
  ['all sections have ended', TURN, 10],
  ['a member never gets the lock', [...TURN, '9 n2 want'], 39],
  ['a member sleeps inside', [...TURN, '9 n2 in', '25 n2 out'], 25],
  ['a member leaves only another lock', [...TURN, '8 n2 in a', '9 n2 in b', '12 n2 out b'], 42],
  ['a member asks again at once', [...TURN, '9 n2 want', '11 n2 in', '12 n2 out', '12 n2 want'], 12],
  ['the holder has crashed', [...TURN, '8 n2 in', '9 n2 crashes'], 10],
  ['a leader keeps the lock', ['1 n1 in', '2 n2 want'], 10],
  ['one member waits while another goes on', [...TURN, '9 n2 want', '30 n1 in', '50 n1 out', '70 n1 in'], 50],
  ['all members have recorded their states', ['8 n1 saved', '9 n2 saved'], 10],
  ['a member never records its state', ['9 n1 saved'], 39],
  ['a member records its state late, and may still report channels', ['9 n1 saved', '15 n2 saved'], 45],
  ['a replica applies a transfer late', ['1 n1 post a', '2 n2 post a', '9 n1 post b', '15 n2 post b'], 15],
  ['a replica never applies one', ['1 n1 post a', '2 n2 post a', '9 n1 post b'], 39],
  ['each member reports only its own transfers', ['1 n1 post a', '9 n2 post b'], 10],
])('if %s, the run waits accordingly', (_, events, end) => {
  expect(findEndOfWait(events)).toBe(end);
});

test('the run does not wait for the holder of a lease', () => {
  const mutualExclusion = { ...SECTIONS.mutualExclusion, lease: true };
  expect(findEndOfWait([...TURN, '9 n2 in'], { mutualExclusion })).toBe(10);
});
