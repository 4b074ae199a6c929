import { createPublishQuota, MAX_RUN_BYTES, PUBLISH_LIMITS } from './publish-quota.js';

function setup() {
  const reports: string[] = [];
  const quota = createPublishQuota(
    (node, incarnation, why) => reports.push(`${node}.${incarnation} ${why}`),
    (why) => reports.push(why),
  );
  return { reports, quota };
}

/** Calls `publish` until it returns false, at most `max` times, and returns the number of successes. */
function countAdmitted(publish: () => boolean, max: number): number {
  let admitted = 0;
  while (admitted < max && publish()) admitted++;
  return admitted;
}

test('limits publications per incarnation, raises the limit per delivery, and reports an excess once', () => {
  const { reports, quota } = setup();
  for (let i = 0; i < 3; i++) quota.delivered('n1', 1);
  expect(countAdmitted(() => quota.admitPublication('n1', 1, 10), 200_000)).toBe(103_000);
  expect(quota.admitPublication('n1', 1, 10)).toBe(false);
  expect(quota.admitBrokerError('n1', 1)).toBe(false);
  const why = 'was killed for publishing more than 103000 messages and events after receiving 3 messages';
  expect(reports).toEqual([`n1.1 ${why}`]);
  expect(countAdmitted(() => quota.admitPublication('n2', 1, 10), 10)).toBe(10);
  expect(countAdmitted(() => quota.admitPublication('n1', 2, 10), 10)).toBe(10);
});

test('limits the bytes per incarnation', () => {
  const { reports, quota } = setup();
  quota.delivered('n1', 1);
  expect(countAdmitted(() => quota.admitPublication('n1', 1, 2 ** 20), 1000)).toBe(65);
  expect(reports).toEqual(['n1.1 was killed for publishing more than 68157440 bytes after receiving 1 message']);
});

test('limits the broker errors per incarnation', () => {
  const { reports, quota } = setup();
  expect(countAdmitted(() => quota.admitBrokerError('n1', 1), 1000)).toBe(PUBLISH_LIMITS.brokerErrors);
  expect(quota.admitPublication('n1', 1, 1)).toBe(false);
  expect(reports).toEqual(['n1.1 was killed after the broker reported 100 forbidden actions']);
});

test('limits the bytes of the whole run', () => {
  const { reports, quota } = setup();
  for (let incarnation = 1; incarnation <= 33; incarnation++)
    for (let i = 0; i < 63; i++) quota.admitPublication('n1', incarnation, 2 ** 20);
  expect(reports).toEqual([`the nodes published more than ${MAX_RUN_BYTES} bytes, which is the limit for one run`]);
});
