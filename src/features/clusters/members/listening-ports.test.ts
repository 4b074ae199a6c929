import { parseNetstatListeners } from './listening-ports.js';

test("reads the listeners in the table of macOS's netstat", () => {
  const table = `Proto Recv-Q Send-Q  Local Address          Foreign Address        (state)
tcp4       0      0  127.0.0.1.5001         *.*                    LISTEN
tcp46      0      0  *.8080                 *.*                    LISTEN
tcp4       0      0  127.0.0.1.5002         127.0.0.1.60000        ESTABLISHED`;
  expect(parseNetstatListeners(table)).toEqual([
    { host: '127.0.0.1', port: 5001 },
    { host: '0.0.0.0', port: 8080 },
  ]);
});
