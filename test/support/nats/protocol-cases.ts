/** Test cases for the broker contract: the bytes that a raw client sends, and the bytes that it must receive. */

export const QUIET_CONNECT = 'CONNECT {"verbose":false,"pedantic":false}\r\n';
const HEADERS_CONNECT = 'CONNECT {"verbose":false,"pedantic":false,"headers":true,"no_responders":true}\r\n';
const BAD_VERB = "-ERR 'Unknown Protocol Operation'\r\n";
export const LONG_LINE_ERROR = "-ERR 'maximum control line exceeded'\r\n";
const BAD_SUBJECT = "-ERR 'Invalid Subject'\r\n";
const BAD_PUBLISH = "-ERR 'Invalid Publish Subject'\r\n";
const letters = (times: number) => 'a'.repeat(times);

/** Removes the Nats-Subject header that nats-server 2.12 and later adds to a "no responders" status. */
export function withoutSubjectHeader(received: string): string {
  return received.replace(/(HMSG \S+ \S+) \d+ \d+(\r\nNATS\/1\.0 503\r\n)Nats-Subject: .*\r\n/g, '$1 16 16$2');
}

/** If the expected bytes end with PONG, the connection must stay open. Otherwise the broker must close it. */
export const NATS_PROTOCOL_CASES: [name: string, sent: string, received: string][] = [
  ['a ping before CONNECT', 'PING\r\n', 'PONG\r\n'],
  ['an HTTP request', 'GET / HTTP/1.1\r\n\r\n', BAD_VERB],
  ['a verb with a wrong second letter', `${QUIET_CONNECT}PX`, BAD_VERB],
  ['an empty line', `${QUIET_CONNECT}\r\nPING\r\n`, BAD_VERB],
  ['lower-case verbs', `${QUIET_CONNECT}sub a 1\r\npub a 2\r\nhi\r\nping\r\n`, 'MSG a 1 2\r\nhi\r\nPONG\r\n'],
  ['lines that end with LF alone', `${QUIET_CONNECT}SUB a 1\nPUB a 2\nhi\r\nPING\n`, 'MSG a 1 2\r\nhi\r\nPONG\r\n'],
  ['tabs as separators', `${QUIET_CONNECT}SUB\ta\t1\r\nPUB \t a\t 2 \r\nhi\r\nPING\r\n`, 'MSG a 1 2\r\nhi\r\nPONG\r\n'],
  ['an empty payload', `${QUIET_CONNECT}SUB a 1\r\nPUB a 0\r\n\r\nPING\r\n`, 'MSG a 1 0\r\n\r\nPONG\r\n'],
  ['a reply subject', `${QUIET_CONNECT}SUB a 1\r\nPUB a r 2\r\nhi\r\nPING\r\n`, 'MSG a 1 r 2\r\nhi\r\nPONG\r\n'],
  ['a payload longer than its declared size', `${QUIET_CONNECT}SUB a 1\r\nPUB a 2\r\nhello\r\nPING\r\n`, BAD_VERB],
  ['an extra byte after a payload', `${QUIET_CONNECT}PUB a 2\r\nhix`, BAD_VERB],
  ['CR without LF after a payload', `${QUIET_CONNECT}PUB a 2\r\nhi\rx`, BAD_VERB],
  [
    'a payload shorter than its declared size',
    `${QUIET_CONNECT}SUB a 1\r\nPUB a 9\r\nhi\r\nPING\r\n\r\nPING\r\n`,
    BAD_VERB,
  ],
  ['PUB without a size', `${QUIET_CONNECT}PUB a\r\nPING\r\n`, ''],
  ['PUB with a non-numeric size', `${QUIET_CONNECT}PUB a x\r\nPING\r\n`, ''],
  ['PUB with a negative size', `${QUIET_CONNECT}PUB a -1\r\nPING\r\n`, ''],
  ['PUB with a size of ten digits', `${QUIET_CONNECT}PUB a 9999999999\r\nPING\r\n`, ''],
  ['PUB without arguments', `${QUIET_CONNECT}PUB\r\nPING\r\n`, BAD_VERB],
  ['PUB with four arguments', `${QUIET_CONNECT}PUB a b c 2\r\nhi\r\nPING\r\n`, ''],
  ['SUB with one argument', `${QUIET_CONNECT}SUB a\r\nPING\r\n`, ''],
  ['SUB with four arguments', `${QUIET_CONNECT}SUB a b c d\r\nPING\r\n`, ''],
  ['UNSUB of an unknown id', `${QUIET_CONNECT}UNSUB 7\r\nPING\r\n`, 'PONG\r\n'],
  ['UNSUB with three arguments', `${QUIET_CONNECT}UNSUB 1 2 3\r\nPING\r\n`, ''],
  ['CONNECT with invalid JSON', 'CONNECT {nope\r\nPING\r\n', ''],
  ['CONNECT with an array', 'CONNECT []\r\nPING\r\n', ''],
  ['CONNECT with a field of the wrong type', 'CONNECT {"verbose":"yes"}\r\nPING\r\n', ''],
  ['CONNECT with null', 'CONNECT null\r\nPING\r\n', '+OK\r\nPONG\r\n'],
  [
    'CONNECT with upper-case field names',
    'CONNECT {"Verbose":false,"PEDANTIC":false}\r\nSUB a 1\r\nPING\r\n',
    'PONG\r\n',
  ],
  ['an unsupported protocol version', 'CONNECT {"protocol":2}\r\nPING\r\n', "-ERR 'invalid client protocol'\r\n"],
  ['a protocol version given as a string', 'CONNECT {"protocol":"1"}\r\nPING\r\n', ''],
  ['an unknown account', 'CONNECT {"account":"x"}\r\nPING\r\n', "-ERR 'Authorization Violation'\r\n"],
  ['a second CONNECT that omits fields', `${QUIET_CONNECT}CONNECT {}\r\nSUB a 1\r\nPING\r\n`, 'PONG\r\n'],
  ['-ERR without a message', `${QUIET_CONNECT}-ERR\r\nPING\r\n`, BAD_VERB],
  ['a second CONNECT', `${QUIET_CONNECT}CONNECT {"verbose":true}\r\nPING\r\n`, '+OK\r\nPONG\r\n'],
  ['MSG from a client', `${QUIET_CONNECT}MSG a 1 2\r\nhi\r\nPING\r\n`, BAD_VERB],
  ['-ERR from a client', `${QUIET_CONNECT}-ERR 'x'\r\nPING\r\n`, ''],
  ['INFO, +OK and PONG from a client', `${QUIET_CONNECT}INFO {}\r\n+OK\r\nPONG\r\nPING\r\n`, 'PONG\r\n'],
  [
    'the default verbose and pedantic modes',
    'CONNECT {}\r\nSUB a 1\r\nPUB a 2\r\nhi\r\nPUB a.* 1\r\nx\r\nSUB a..b 2\r\nUNSUB 1\r\nUNSUB 9\r\nPING\r\n',
    `+OK\r\n+OK\r\n+OK\r\nMSG a 1 2\r\nhi\r\n${BAD_PUBLISH}+OK\r\n${BAD_SUBJECT}+OK\r\n+OK\r\nPONG\r\n`,
  ],
  [
    'subscriptions to invalid subjects',
    `${QUIET_CONNECT}SUB a..b 1\r\nSUB .a 1\r\nSUB a. 1\r\nSUB a.>.b 1\r\nPING\r\n`,
    `${BAD_SUBJECT.repeat(4)}PONG\r\n`,
  ],
  [
    'subjects with an empty word by dropping the message',
    `${QUIET_CONNECT}SUB > 1\r\nPUB a..b 2\r\nhi\r\nPUB .a 2\r\nhi\r\nPUB a. 2\r\nhi\r\nPING\r\n`,
    'PONG\r\n',
  ],
  [
    'a * inside a word as a literal',
    `${QUIET_CONNECT}SUB a* 1\r\nPUB a* 1\r\nx\r\nPUB ab 1\r\nx\r\nPING\r\n`,
    'MSG a* 1 1\r\nx\r\nPONG\r\n',
  ],
  [
    'a non-ASCII subject',
    `${QUIET_CONNECT}SUB \xc3\xa4 1\r\nPUB \xc3\xa4 1\r\nx\r\nPING\r\n`,
    'MSG \xc3\xa4 1 1\r\nx\r\nPONG\r\n',
  ],
  [
    'a duplicate subscription id by keeping the first',
    `${QUIET_CONNECT}SUB a 1\r\nSUB b 1\r\nPUB b 1\r\nx\r\nPUB a 1\r\ny\r\nPING\r\n`,
    'MSG a 1 1\r\ny\r\nPONG\r\n',
  ],
  ['a line at the limit', `${QUIET_CONNECT}SUB ${letters(4094)} 1\r\nPING\r\n`, 'PONG\r\n'],
  ['a line over the limit', `${QUIET_CONNECT}SUB ${letters(4095)} 1\r\nPING\r\n`, LONG_LINE_ERROR],
  ['an unterminated line over the limit', `${QUIET_CONNECT}PUB ${letters(5000)}`, LONG_LINE_ERROR],
  ['a payload over the limit', `${QUIET_CONNECT}PUB a 1048577\r\n`, "-ERR 'Maximum Payload Violation'\r\n"],
  [
    'headers',
    `${HEADERS_CONNECT}SUB a 1\r\nHPUB a 12 14\r\nNATS/1.0\r\n\r\nhi\r\nHPUB a r 12 12\r\nNATS/1.0\r\n\r\n\r\nPING\r\n`,
    'HMSG a 1 12 14\r\nNATS/1.0\r\n\r\nhi\r\nHMSG a 1 r 12 12\r\nNATS/1.0\r\n\r\n\r\nPONG\r\n',
  ],
  ['a header size of zero', `${HEADERS_CONNECT}SUB a 1\r\nHPUB a 0 2\r\nhi\r\nPING\r\n`, 'MSG a 1 2\r\nhi\r\nPONG\r\n'],
  ['a header size above the total size', `${HEADERS_CONNECT}HPUB a 15 14\r\nNATS/1.0\r\n\r\nhi\r\nPING\r\n`, ''],
  ['headers that CONNECT did not enable', `${QUIET_CONNECT}HPUB a 12 14\r\nNATS/1.0\r\n\r\nhi\r\nPING\r\n`, ''],
  [
    'a request without subscribers',
    `${HEADERS_CONNECT}SUB r.* 9\r\nPUB x r.1 2\r\nhi\r\nPING\r\n`,
    'HMSG r.1 9 16 16\r\nNATS/1.0 503\r\n\r\n\r\nPONG\r\n',
  ],
  [
    'a request without subscribers when no_responders is off',
    `${QUIET_CONNECT}SUB r 9\r\nPUB x r 2\r\nhi\r\nPING\r\n`,
    'PONG\r\n',
  ],
  [
    'no_responders without headers',
    'CONNECT {"verbose":false,"no_responders":true}\r\n',
    "-ERR 'no responders requires headers support'\r\n",
  ],
  [
    "no echo, where a client's own subscription does not count as a responder",
    'CONNECT {"verbose":false,"echo":false,"headers":true,"no_responders":true}\r\nSUB a 1\r\nSUB r 2\r\nPUB a r 1\r\nx\r\nPING\r\n',
    'HMSG r 2 16 16\r\nNATS/1.0 503\r\n\r\n\r\nPONG\r\n',
  ],
  [
    'auto-unsubscribe',
    `${QUIET_CONNECT}SUB a 1\r\nUNSUB 1 2\r\n${'PUB a 1\r\nx\r\n'.repeat(3)}PING\r\n`,
    `${'MSG a 1 1\r\nx\r\n'.repeat(2)}PONG\r\n`,
  ],
  [
    'auto-unsubscribe with a limit that is already reached',
    `${QUIET_CONNECT}SUB a 1\r\n${'PUB a 1\r\nx\r\n'.repeat(2)}UNSUB 1 2\r\nPUB a 1\r\nx\r\nPING\r\n`,
    `${'MSG a 1 1\r\nx\r\n'.repeat(2)}PONG\r\n`,
  ],
  [
    'UNSUB after delivering earlier messages, so that a client can drain',
    `${QUIET_CONNECT}SUB a 1\r\n${'PUB a 1\r\nx\r\n'.repeat(3)}UNSUB 1\r\nPUB a 1\r\ny\r\nPING\r\n`,
    `${'MSG a 1 1\r\nx\r\n'.repeat(3)}PONG\r\n`,
  ],
];
