import { createLinkCommandFactory } from './environment.js';
import { refuseUnlinkedProgram, refuseUnsupported } from './refusal.js';

test.each([
  ['python3 -uI node.py', 'Remove -uI, which keeps Python from loading'],
  ['python3 node.py -I', 'a wrapper must keep those variables'],
  ['./node', 'for another language, see specs/lockstep.md'],
])('says why "%s" may have no link, quotes it, and recommends a broker', (command, advice) => {
  const link = createLinkCommandFactory()(command.split(' '));
  const { message } = refuseUnlinkedProgram(link, { code: 1, signal: null }, 'invalid URL');
  for (const part of [advice, '\n  invalid URL\n', 'run it on a broker']) expect(message).toContain(part);
});

test('suggests NATS only if the link says that a stdio program uses it', () => {
  const link = { ...createLinkCommandFactory()(['python3', 'nats.py']), transport: 'stdio' as const };
  const text = 'it starts a thread at nats.py:3';
  expect(refuseUnsupported(link, text, ['nats']).message).toContain('pass --transport nats');
  expect(refuseUnsupported(link, text, []).message).not.toContain('pass --transport nats');
});
