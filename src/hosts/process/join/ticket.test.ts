import { formatTicket, parseTicket, type Ticket } from './ticket.js';

const TICKET: Ticket = {
  version: '1.2.3',
  url: 'nats://[fd00::1]:4222',
  access: 'ticket',
  run: 'abc123',
  node: 'n2',
  secret: 'f'.repeat(32),
};

test('a ticket is one plain word, and survives line wrapping', () => {
  const text = formatTicket(TICKET);
  expect(text).toMatch(/^\w[\w-]+$/);
  expect(parseTicket(` ${text.slice(0, 40)}\n${text.slice(40)}\r\n`, '1.2.3')).toEqual(TICKET);
});

test('a ticket that is cut short or has one wrong character is damaged', () => {
  const text = formatTicket(TICKET);
  for (let i = 'tsjoin_'.length; i < text.length; i++) {
    expect(() => parseTicket(text.slice(0, i), '1.2.3')).toThrow('damaged');
    const changed = text.slice(0, i) + (text[i] === 'a' ? 'b' : 'a') + text.slice(i + 1);
    expect(() => parseTicket(changed, '1.2.3')).toThrow('damaged');
  }
});

test('a version mismatch names both versions', () => {
  expect(() => parseTicket(formatTicket(TICKET), '1.3.0')).toThrow('the run uses Touchstone 1.2.3, but this is 1.3.0');
});

test.each([{ node: '../n2' }, { run: 'a/b' }, { run: '>' }, { url: 'file:///x' }])('%j is rejected', (fields) => {
  expect(() => parseTicket(formatTicket({ ...TICKET, ...fields }), '1.2.3')).toThrow('damaged');
});
