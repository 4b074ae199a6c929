import { createPacketLimit, PACKET_CAPACITY } from './packet-limit.js';

test('members cannot save the allowance of a quiet period, and the busiest one is named once', () => {
  const floods: string[] = [];
  const count = createPacketLimit(
    3,
    1,
    () => 3600e9,
    (why) => floods.push(why),
  );
  for (let sent = 0; sent < PACKET_CAPACITY; sent++) count(sent % 4 === 0 ? 'n0' : 'n1', true);
  expect(floods).toEqual([]);
  count('n0', true);
  count('n0', true);
  expect(floods).toEqual([
    expect.stringContaining('the member n1 sent 22500 of the 30001 packets between members in 3600.0 s'),
  ]);
});
