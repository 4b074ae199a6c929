import type { ConsoleAction } from '../adapter/api/console-protocol.js';
import type { PrintsSection } from '../adapter/api/prints.js';
import type { MemberLine } from '../members/member-host.js';
import { createMemberTerminals } from './member-terminals.js';

function openTerminal(prints: PrintsSection = {}) {
  const events: MemberLine[] = [];
  const log: string[] = [];
  const clock = { time: 0, timer: undefined as (() => void) | undefined };
  const terminals = createMemberTerminals(
    { nodes: ['n1'], members: { command: '', prints }, adapter: '', folder: '', parallel: false },
    {
      now: () => clock.time,
      schedule(_time, action) {
        clock.timer = action;
        return { cancel: () => (clock.timer = undefined) };
      },
      onEvent: (line) => events.push(line),
    },
  );
  const start = () => terminals.open('n1', 1, (text) => log.push(`typed ${text.trim()}`));
  let terminal = start();
  const call = (session: string, action: ConsoleAction) =>
    terminals.serve({ console: 'n1', session, id: 0, ...action }, ({ match, error }) => {
      if (match ?? error) log.push(`${session}: ${match?.text ?? error}`);
    });
  return {
    ...{ events, log, clock, terminals },
    print: (...chunks: string[]) => chunks.map((chunk) => terminal.read(Buffer.from(chunk))),
    send: (session: string, text: string) => call(session, { do: 'send', text }),
    wait: (session: string, { source }: RegExp, readsEarlier = false) =>
      call(session, { do: 'wait', source, flags: '', after: 0, readsEarlier }),
    end: (session: string, isUnanswered = false) => call(session, { do: 'end', isUnanswered }),
    expire: (session: string) => call(session, { do: 'overdue' }),
    restart() {
      terminal.close();
      terminal = start();
    },
  };
}

describe('prints', () => {
  test.each<[string, PrintsSection, string[], string[]]>([
    ['colours and returns', { a: '^in$' }, ['\x1b[3', '1min\x1b[0m\r', '\n10%\rin\n'], ['"a"', '"a"']],
    ['a pending prompt', { a: '^in$' }, ['Cmd: ', 'in\n', 'Cmd: in\n', '> > in\n'], ['"a"', '"a"', '"a"']],
    ['its own name', { a: '^{name} {index} {number}$', b: '\\{name}' }, ['n2 1 2\nn1 0 1\n{name}\n'], ['"a"', '"b"']],
    [
      'its own name in fields',
      { a: { pattern: 'in', fields: { p: '{name}', q: '{number}', r: [{ s: 'node-{index}' }], t: '{other}' } } },
      ['in\n'],
      ['"a","p":"n1","q":1,"r":[{"s":"node-0"}],"t":"{other}"'],
    ],
    ['a line in parts', { a: '^in$' }, ['not ', 'in\n'], []],
    ['a word within another', { a: 'locked', b: 'unlocked' }, ['unlocked\n'], ['"b"']],
    ['two kinds in one line', { a: 'second', b: 'first' }, ['first second\n'], ['"b"', '"a"']],
    ['a list', { a: ['x', { pattern: '[xy]', fields: { ok: true } }] }, ['x\ny\n'], ['"a"', '"a","ok":true']],
    [
      'numbers',
      { a: '(?P<p>\\S+) (?<q>\\S+) (?<r>\\S+) (?<s>\\S+)(?<t>!)?' },
      ['-1.5 007 9007199254740993 1e5\n'],
      ['"a","p":-1.5,"q":7,"r":9007199254740993,"s":"1e5"'],
    ],
    [
      'ok and vclock',
      { a: '(?i)IS (?<ok>\\w+) (?<vclock>.*)' },
      ['is False [1, 2]\n'],
      ['"a","ok":false,"vclock":[1,2]'],
    ],
    ['an endless line', { a: '^x+$', b: 'y' }, ['x'.repeat(1e6), 'y\ny\n'], ['"a"', '"b"']],
  ])('reads %s', (_, prints, chunks, expected) => {
    const { print, events } = openTerminal(prints);
    print(...chunks);
    expect(events.map(({ text }) => text)).toEqual(expected.map((fields) => `{"kind":${fields}}`));
  });

  test('gives up a pattern that does not finish, and keeps the others', () => {
    const { print, events } = openTerminal({ slow: '^(a+)+$', fast: '!' });
    print(`${'a'.repeat(80)}!\n`.repeat(50));
    expect(events[0]!.problem).toContain('members.prints.slow did not finish');
    expect(events).toHaveLength(51);
  });

  test('finds the lines that resemble an unused pattern', () => {
    const { print, terminals } = openTerminal({ a: ['started', 'clock=(?<clock>\\d+)'] });
    print('started\nClock: 1\nClock: 2\nclock=3');
    expect(terminals.listUnmatched()).toMatchObject([
      { key: 'members.prints.a.1', closest: ['Clock: 1', 'clock=3 [no line break]'] },
    ]);
  });
});

describe('a console', () => {
  test('has the reply that precedes the wait, but no line that precedes the send', () => {
    const { print, send, wait, log } = openTerminal();
    print('ok 1\nyour turn ');
    send('A', 'x');
    print('ok 2\n');
    wait('A', /^ok/);
    wait('open', /^ok/, true);
    expect(log).toEqual(['typed x', 'A: ok 2', 'open: ok 1']);
  });

  test('takes text without a line break for a prompt only after a pause', () => {
    const { print, wait, log, clock } = openTerminal();
    wait('A', /\d+/);
    wait('B', /^>/);
    print('1', '2\n> ');
    expect(log).toEqual(['A: 12']);
    clock.timer!();
    expect(log).toEqual(['A: 12', 'B: > ']);
  });

  test('never gives a late reply to the next request', () => {
    const { print, send, wait, end, log } = openTerminal();
    for (const session of ['A', 'B', 'C']) {
      send(session, session);
      wait(session, /ok/);
    }
    print('working\n');
    end('A', true);
    end('B', true);
    print('ok A\n', 'ok C\n');
    const silence = 'n1 printed nothing that matches /ok/, but last "working"';
    expect(log).toEqual([
      ...['typed A', `A: ${silence}`],
      ...Array(2).fill(`B: the console of n1 was busy with an earlier request: ${silence}`),
      ...['A: ok A', 'typed C', 'C: ok C'],
    ]);
  });

  test('lets a request that has timed out finish its dialogue', () => {
    const { print, send, wait, expire, end, log } = openTerminal();
    send('A', 'transfer');
    wait('A', /amount/);
    send('B', 'balance');
    expire('A');
    print('amount?\n');
    send('A', '5');
    end('A');
    expect(log).toEqual([
      ...['typed transfer', 'A: the request timed out (limits.timeout): n1 printed nothing that matches /amount/'],
      ...['A: amount?', 'typed 5', 'typed balance'],
    ]);
  });

  test('stops waiting for a lost reply after members.timeout', () => {
    const { send, wait, end, log, clock } = openTerminal();
    send('A', 'A');
    wait('A', /ok/);
    end('A', true);
    clock.time = 31e9;
    send('B', 'B');
    expect(log.at(-1)).toBe('typed B');
  });

  test('fails the requests of an incarnation that has ended', () => {
    const { print, send, wait, restart, log } = openTerminal();
    send('A', 'A');
    wait('B', /ok/);
    restart();
    send('C', 'C');
    print('ok\n');
    wait('A', /ok/);
    expect(log).toEqual(['typed A', 'B: n1 went down', 'typed C', 'A: n1 is down']);
  });
});
