/** The results for partitions are those of Linux 7.3, between two network namespaces that discard each other's frames. */

import { setUp, setUpConnected } from '../../../../test/support/run/two-machines.js';

const BOTH_WAYS = [
  ['a', 'b'],
  ['b', 'a'],
] as const;

test.each([
  ['crash', 48, ['fin']],
  ['crash', 58, []],
  ['close', 58, []],
  ['shutdown', 58, ['fin']],
])('after a %s and a partition of %i s, the peer gets %j', (how, seconds, expected) => {
  const { network, wait, take } = setUpConnected();
  network.cut(BOTH_WAYS);
  if (how === 'crash') network.detach('b', false);
  else network.send('b', { kind: 'fin', id: 1, ...(how === 'close' && { isClosed: true }) });
  wait(seconds);
  network.cut([]);
  expect(take('a', 2000)).toEqual(expected);
});

test.each([0, 100, 400])('data that is sent %i s after a lost close reveals it', (seconds) => {
  const { network, wait, write, take } = setUpConnected();
  network.cut([['b', 'a']]);
  network.detach('b', false);
  for (let time = 0; time <= 400; time += 100) {
    if (time === 300) network.cut([]);
    if (time === seconds) write('x');
    wait(100);
  }
  expect(take('a')).toEqual(['reset']);
});

// Linux may deliver one more segment before it stalls.
test('without acknowledgements, only the first segments arrive', () => {
  const { network, wait, write, take } = setUpConnected();
  const observe = () => [take('b').join(''), network.countAcknowledgedBytes('a', 2)];
  network.cut([['b', 'a']]);
  for (const text of 'abcd') {
    write(text);
    wait(0.15);
  }
  expect(observe()).toEqual(['ab', 0]);
  network.cut([]);
  expect(observe()).toEqual(['cd', 4]);
});

test('a server that cannot answer sees no connection', () => {
  const { network, connect, take } = setUp();
  network.cut([['b', 'a']]);
  connect();
  expect(take('b')).toEqual([]);
  network.cut([]);
  expect([take('b'), take('a')]).toEqual([['connect'], ['accepted']]);
});

test('under total loss, data waits until the loss ends', () => {
  let isLosing = false;
  const { write, take } = setUpConnected({ hasTotalLoss: () => isLosing });
  isLosing = true;
  write('x');
  expect(take('b', 100)).toEqual([]);
  isLosing = false;
  expect([take('b'), take('a', 2000)]).toEqual([['x'], []]);
});

test('the user timeout fires only if the window stays full', () => {
  const { network, configure, take } = setUpConnected();
  const fill = () => network.send('a', { kind: 'window', id: 2, isFull: true });
  fill();
  expect(take('a', 2000)).toEqual([]);
  network.send('b', { kind: 'credit', id: 1, size: 1 });
  expect(take('a')).toEqual(['credit']);
  configure({ idle: 0, interval: 0, count: 0, user: 1e9 });
  fill();
  expect([take('a', 1.1), take('a', 0.3)]).toEqual([[], ['timeout']]);
});

test.each([
  [1, 3],
  [2, 7],
])('connecting with a TCP_SYNCNT of %i fails after %i s', (synRetries, seconds) => {
  const { network, connect, configure, take } = setUp();
  network.cut(BOTH_WAYS);
  connect();
  configure({ idle: 0, interval: 0, count: 0, user: 0, synRetries });
  expect([take('a', seconds - 0.2), take('a', 0.4)]).toEqual([[], ['timeout']]);
});

test('a dropped connection acknowledges nothing, and later resets only the end that has sent', () => {
  const { network, write, take } = setUpConnected();
  network.dropConnections('a', ['b'], 100e9);
  write('x');
  expect([take('a', 10), network.countAcknowledgedBytes('a', 2)]).toEqual([[], 0]);
  expect([take('a', 100), take('b', 2000)]).toEqual([['reset'], []]);
});
