import { HTTP_STATUS, THROWN } from '../../../history/event.js';
import { collectFetches, type FetchOutcomes, listErrorFacts, listResultFacts, watchFetch } from './reply-facts.js';

const realFetch = globalThis.fetch;
afterAll(() => void (globalThis.fetch = realFetch));

test('concurrent requests get their own statuses, unless one of their calls succeeded', async () => {
  globalThis.fetch = async (status) => ({ status: Number(status) }) as Response;
  watchFetch();
  const facts = [['401'], ['503', '409'], ['201', '404']].map(async (statuses) => {
    const outcomes: FetchOutcomes = [];
    await collectFetches(outcomes, async () => {
      for (const status of statuses) await fetch(status);
    });
    return listResultFacts(outcomes);
  });
  expect(await Promise.all(facts)).toEqual([{ [HTTP_STATUS]: 401 }, { [HTTP_STATUS]: 409 }, {}]);
});

test.each([
  [{ response: { status: 409 } }, { [HTTP_STATUS]: 409, [THROWN]: 'error' }],
  [{ name: 'TimeoutError' }, { [THROWN]: 'timeout' }],
  [undefined, {}],
])('the exception %j has the facts %j', (error, facts) => expect(listErrorFacts([], error)).toEqual(facts));
