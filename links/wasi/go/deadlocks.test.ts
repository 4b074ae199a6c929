import { createDeadlockDetector } from './deadlocks.js';

/** Applies steps such as `1 locks 7`, `2 awaits 7` and `1 unlocks 7`. `reads` and `awaits-read` are shared. */
function findDeadlock(...steps: string[]): string | undefined {
  const detector = createDeadlockDetector();
  for (const [line, step] of steps.entries()) {
    const [goroutine, action, mutex] = step.split(' ') as [string, string, string];
    if (action === 'unlocks') detector.release(Number(goroutine), Number(mutex));
    else detector.request(Number(goroutine), Number(mutex), action.includes('read'), `a.go:${line + 1}`);
    if (action === 'locks' || action === 'reads') detector.acquire(Number(goroutine));
  }
  return detector.find();
}

test('finds locks that are taken in opposite orders, and a read lock that is taken twice around a writer', () => {
  expect(findDeadlock('1 locks 7', '2 locks 8', '1 awaits 8', '2 awaits 7')).toContain('at a.go:3 and at a.go:4');
  expect(findDeadlock('1 reads 7', '2 awaits 7', '1 awaits-read 7')).toContain('deadlock on mutexes at a.go:3');
});

test.each([
  ['a chain of waiters', ['1 locks 7', '2 locks 8', '2 awaits 7', '3 awaits 8']],
  ['a mutex that was released', ['1 locks 7', '1 unlocks 7', '3 locks 7', '2 locks 8', '1 awaits 8', '2 awaits 7']],
  ['a mutex that serves as a signal', ['1 locks 7', '1 awaits 7']],
  ['a mutex that is handed over', ['1 locks 7', '3 unlocks 7', '1 locks 7', '2 locks 8', '1 awaits 8', '2 awaits 7']],
])('spares %s', (_, steps) => {
  expect(findDeadlock(...steps)).toBeUndefined();
});
