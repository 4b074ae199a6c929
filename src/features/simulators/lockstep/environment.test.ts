import { createLinkCommandFactory } from './environment.js';

test('a simulated program does not inherit a NATS login', () => {
  const variables = {
    NATS_PASSWORD: 'hunter2',
    NATS_TOKEN: 'hunter2',
    NATS_URL: 'nats://u:hunter2@a',
    NATS_OTHER: 'kept',
  };
  const original = process.env;
  process.env = variables;
  const { environment } = createLinkCommandFactory()(['node']);
  process.env = original;
  expect(JSON.stringify(environment)).not.toContain('hunter2');
  expect(environment.NATS_OTHER).toBe('kept');
});
