import { createPublishQuota, MAX_RUN_BYTES, PUBLISH_LIMITS } from './publish-quota.js';

function setup() {
  const reports: string[] = [];
  const quota = createPublishQuota(
    (node, incarnation, why) => reports.push(`${node}.${incarnation} ${why}`),
    (why) => reports.push(why),
  );
  return { told: reports, allowance: quota };
}

/** How many of these the life may still publish. */
function countAdmitted(publish: () => boolean, max: number): number {
  let admitted = 0;
  while (admitted < max && publish()) admitted++;
  return admitted;
}

test('a life may publish so many, and more for each delivery; then it is cut off, once', () => {
  const { told: reports, allowance: quota } = setup();
  for (let i = 0; i < 3; i++) quota.delivered('n1', 1);
  expect(countAdmitted(() => quota.admitPublication('n1', 1, 10), 200_000)).toBe(103_000);
  expect(quota.admitPublication('n1', 1, 10)).toBe(false);
  expect(quota.admitBrokerError('n1', 1)).toBe(false);
  const why = 'was cut off: it published over 103000 messages and events, when 3 had been delivered to it';
  expect(reports).toEqual([`n1.1 ${why}`]);
  expect(countAdmitted(() => quota.admitPublication('n2', 1, 10), 10)).toBe(10);
  expect(countAdmitted(() => quota.admitPublication('n1', 2, 10), 10)).toBe(10);
});

test('their bytes are limited, too', () => {
  const { told: reports, allowance: quota } = setup();
  quota.delivered('n1', 1);
  expect(countAdmitted(() => quota.admitPublication('n1', 1, 2 ** 20), 1000)).toBe(65);
  expect(reports).toEqual(['n1.1 was cut off: it published over 68157440 bytes, when one had been delivered to it']);
});

test('so are the complaints of the broker', () => {
  const { told: reports, allowance: quota } = setup();
  expect(countAdmitted(() => quota.admitBrokerError('n1', 1), 1000)).toBe(PUBLISH_LIMITS.brokerErrors);
  expect(quota.admitPublication('n1', 1, 1)).toBe(false);
  expect(reports).toEqual(['n1.1 was cut off: the broker had caught it 100 times']);
});

test('and what all say together', () => {
  const { told: reports, allowance: quota } = setup();
  for (let incarnation = 1; incarnation <= 33; incarnation++)
    for (let i = 0; i < 63; i++) quota.admitPublication('n1', incarnation, 2 ** 20);
  expect(reports).toEqual([
    `the nodes have published over ${MAX_RUN_BYTES} bytes, which is all that one run may record`,
  ]);
});
