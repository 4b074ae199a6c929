import {
  createScriptInputs,
  createStubbedModel,
  type StubbedService,
} from '../../../../test/support/fake-service/script-model.js';
import type { Tracer } from './preparations.js';
import { findSecondUserArguments, listRacesBetweenUsers } from './two-users.js';

const SHOP = `open: {http: POST /shows, user: admin},
  book: {http: POST /book, user: [ann, bob], args: {seat: {int: [1, 3]}, show: {from: open.body.id}}},
  cancel: {http: POST /cancel, user: [ann, bob], args: {id: {from: book.body.id}}},
  list: {http: GET /list, user: [ann, bob]}`;

/** Returns the requests of the pair's first race, if the service refuses each booking whose `keyOf` it has seen. */
async function listRequests(pair: string[], keyOf: (args: Record<string, unknown>) => unknown) {
  const inputs = createScriptInputs(SHOP);
  function start(): StubbedService {
    const seen = new Set<unknown>();
    return (name, args) => (name === 'book' && seen.size === seen.add(keyOf(args)).size ? { effect: 'refused' } : {});
  }
  const secondUser = await findSecondUserArguments(inputs, createStubbedModel(inputs, start).trace as Tracer);
  const preparations = { needed: new Map(), further: new Map(), secondUser };
  const [race] = listRacesBetweenUsers({ ...inputs, preparations }, pair);
  const requests = [...(race?.preparing ?? []), ...(race?.together ?? [])].flatMap((entry) =>
    Object.entries<Record<string, unknown>>(Object(entry).do ?? {}),
  );
  return requests.map(([name, { $user, seat = '' }]) => `${$user} ${name} ${seat}`.trim()).join(', ');
}

const bySeat = ({ seat }: Record<string, unknown>) => seat;

test('two users want the same thing, and what another user prepares is sent once', async () => {
  expect(await listRequests(['book', 'book'], bySeat)).toBe('admin open, ann book 2, bob book 2');
  expect(await listRequests(['book', 'cancel'], bySeat)).toBe('admin open, bob book 2, ann book 2, bob cancel');
});

test('each user prepares the own request, with other arguments only if the same are refused', async () => {
  const cancellations = 'ann cancel, bob cancel';
  expect(await listRequests(['cancel', 'cancel'], ({ $user }) => $user)).toBe(
    `admin open, ann book 2, bob book 2, ${cancellations}`,
  );
  expect(await listRequests(['cancel', 'cancel'], bySeat)).toBe(`admin open, ann book 2, bob book 1, ${cancellations}`);
  expect(await listRequests(['cancel', 'cancel'], () => 'the only seat')).toBe('');
});

test('a read, or a pair whose usual race has two users, gets no further race', async () => {
  expect([await listRequests(['book', 'list'], bySeat), await listRequests(['open', 'book'], bySeat)]).toEqual([
    '',
    '',
  ]);
});
