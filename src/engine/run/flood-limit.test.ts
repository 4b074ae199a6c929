import { createFloodLimit, FLOOD_LIMITS, packetLimitsOf } from './flood-limit.js';

test('the limit grows with time and requests, and names the busiest node once', () => {
  const floods: string[] = [];
  const count = createFloodLimit(
    3,
    () => 2e9,
    (node, why) => floods.push(`${node} ${why}`),
  );
  count('c1', false);
  const { initial, perSecond, perRequest, perRequestAndChannel } = FLOOD_LIMITS;
  const limit = initial + 2 * perSecond + perRequest + 9 * perRequestAndChannel;
  for (let sent = 0; sent < limit; sent++) count(sent % 4 === 0 ? 'n0' : 'n1', true);
  expect(floods).toEqual([]);
  count('n0', true);
  count('n0', true);
  expect(floods).toEqual([expect.stringMatching(/^n1 flooded the network: it sent 90102 of the 120137 messages/)]);
});

test('members cannot save the allowance of a quiet period', () => {
  const limits = packetLimitsOf(3);
  let floods = 0;
  const count = createFloodLimit(
    3,
    () => 3600e9,
    () => floods++,
    limits,
  );
  for (let sent = 0; sent < limits.maxSaved; sent++) count('n0', true);
  expect(floods).toBe(0);
  count('n0', true);
  expect(floods).toBe(1);
});
