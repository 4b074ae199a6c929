/** Each file in testdata/exception-chains is a log. Its first line has the expected place and root cause. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../package-root.js';
import { placeException, readExceptionChains } from './exception-chains.js';

const FOLDER = join(PACKAGE_ROOT, 'src/support/text/testdata/exception-chains');
const LOGS = readdirSync(FOLDER).map((name) => {
  const [expected, ...lines] = readFileSync(join(FOLDER, name), 'utf8').split('\n');
  return { name, expected, lines };
});

function describeChains(lines: readonly string[]): string[] {
  return readExceptionChains(lines).map((chain) => {
    const { place, isOwn } = placeException(chain);
    return `${place}${isOwn ? '' : ' (library)'} ${chain[0].message}`;
  });
}

test.each(LOGS)('places $name, and keeps a repetition apart', ({ expected, lines }) => {
  expect(describeChains(lines)).toEqual([expected]);
  expect(describeChains([...lines, 'POST /orders 500', ...lines])).toEqual([expected, expected]);
});

test("reaches the application's frame below hundreds of a framework's", () => {
  const library = Array(300).fill('\tat org.hibernate.Session.flush(Session.java:1)');
  const lines = ['java.sql.SQLException: x', ...library, '\tat shop.Orders.add(Orders.java:5)'];
  expect(describeChains(lines)).toEqual(['Orders.java:5 java.sql.SQLException: x']);
});

test.each(['internal/orders', 'database'])("a Go application's src/%s is not the standard library", (folder) => {
  const frames = ['/usr/local/go/src/database/sql/sql.go:2510', `/shop/src/${folder}/save.go:7`, '/shop/main.go:20'];
  expect(describeChains(['panic: nil map', ...frames.map((frame) => `\t${frame}`)])).toEqual([
    'save.go:7 panic: nil map',
  ]);
});

test('an error without frames is no exception', () => {
  expect(describeChains(['Error: not found', 'GET /orders 404'])).toEqual([]);
});
