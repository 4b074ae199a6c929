import type { BrokerClientError } from './client-error.js';
import { createPermissionMonitor } from './server-monitor.js';

const connectEvent = (id: number, user: string) => Buffer.from(JSON.stringify({ client: { id, user, acc: 'RUN' } }));

/** What each server version logged when n1.1 (connection 6) published to "ts.x.out.n2.1.c1". */
const LOG_LINES: [string, string, Partial<BrokerClientError>][] = [
  [
    '2.9.10',
    '127.0.0.1:55196 - cid:6 - "v2.29.3:nats.js:plain" - Publish Violation - User "n1.1", Subject "ts.x.out.n2.1.c1"',
    { subject: 'ts.x.out.n2.1.c1', detail: 'tried to publish to "ts.x.out.n2.1.c1"' },
  ],
  [
    '2.12.4 and 2.15.3',
    '127.0.0.1:36374 - cid:6 - "v2.29.3:nats.js:plain" - "RUN/user:n1.1" - Publish Violation - Subject "ts.x.out.n2.1.c1"',
    { subject: 'ts.x.out.n2.1.c1', detail: 'tried to publish to "ts.x.out.n2.1.c1"' },
  ],
  [
    '2.9.10, with a percent sign in the name of the connection',
    '127.0.0.1:55208 - cid:6 - "v2.29.3:nats.js:50 %!o(string=User "n1.1")f \\"it\\"" - Publish Violation - ts.x.out.n2.1.c1, Subject %!q(MISSING)',
    { detail: 'tried to publish to a forbidden subject' },
  ],
  [
    '2.15.3, with a percent sign in the name of the connection',
    '127.0.0.1:47600 - cid:6 - "v2.29.3:nats.js:ts.x.out.n2.1.c1 %!q(MISSING)" - "RUN/user:n1.1" - Publish Violation - Subject %!q(MISSING)',
    { detail: 'tried to publish to a forbidden subject' },
  ],
];

test.each(LOG_LINES)('parses a permission violation logged by nats-server %s', (_, text, fields) => {
  const line = `[29664] 2026/12/18 04:40:27.811349 [ERR] ${text}`;
  const reported: BrokerClientError[] = [];
  const monitor = createPermissionMonitor((clientError) => reported.push(clientError));
  monitor.onConnectEvent(connectEvent(6, 'n1.1'));
  monitor.onLogLine(line);
  const expected = [{ kind: 'publish-refused', user: 'n1.1', ...fields }];
  expect(reported).toEqual(expected);

  const early: BrokerClientError[] = [];
  const late = createPermissionMonitor((clientError) => early.push(clientError));
  late.onLogLine(line);
  late.onConnectEvent(connectEvent(5, 'n2.1'));
  expect(early).toEqual([]);
  late.onConnectEvent(connectEvent(6, 'n1.1'));
  expect(early).toEqual(expected);
});

test('ignores other log lines', () => {
  const reported: BrokerClientError[] = [];
  const monitor = createPermissionMonitor((clientError) => reported.push(clientError));
  monitor.onConnectEvent(connectEvent(6, 'n1.1'));
  monitor.onLogLine('[7] 2026/12/18 04:40:27.811349 [INF] Server is ready');
  monitor.onLogLine(
    '[7] 2026/12/18 04:40:27.811349 [ERR] 127.0.0.1:5 - cid:6 - "v1:a Publish Violation" - Slow Consumer',
  );
  expect(reported).toEqual([]);
});

test.each(['authentication error - User ""', '"a" - authentication error - User "n1.1"'])('reports %s', (text) => {
  const reported: BrokerClientError[] = [];
  const monitor = createPermissionMonitor((clientError) => reported.push(clientError));
  monitor.onLogLine(`[7] 2026/12/18 04:40:27.811349 [ERR] 127.0.0.1:5 - cid:6 - ${text}`);
  expect(reported).toMatchObject([{ kind: 'login-refused', user: '' }]);
});
