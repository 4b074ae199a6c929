import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { EXAMPLE_LEFTOVERS } from '../../../../src/cli/starters/pack-package.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';

/** The ways in which the examples' languages and servers listen on every interface. */
const ANY_ADDRESS = [
  /\b0\.0\.0\.0\b|\[::\]|["']::["']|INADDR_ANY|Ipv[46]Addr::UNSPECIFIED/,
  // Node.js, without a host.
  /\.listen\((?:[^,()]|\([^()]*\))+(?:\)|, (?:\(|async|function))/,
  // Node.js, with a host that may be undefined.
  /\.listen\(.*, process\.env\.\w+\)/,
  // Go, Python and Java.
  /Listen\w*\((?:"\w+", )?":|(?:bind|[sS]erver)\(\((?:''|""),|new ServerSocket\([^,]+\)/,
];

const listensEverywhere = (line: string) => ANY_ADDRESS.some((pattern) => pattern.test(line));

test.each([
  'server.listen(3000);',
  'server.listen(Number(process.env.PORT), () => ready());',
  'server.listen(port, process.env.HOST);',
  'bind 0.0.0.0',
  'http.ListenAndServe(":8080", nil)',
  'net.Listen("tcp", ":" + port)',
  'HTTPServer(("", port), Handler)',
  'new ServerSocket(port)',
])('%s listens on every interface', (line) => expect(listensEverywhere(line)).toBe(true));

test('no example, template or ready-made group listens on every interface', () => {
  const files = globSync(['examples/**', 'groups/*'], { cwd: PACKAGE_ROOT, ignore: [...EXAMPLE_LEFTOVERS, '**/*.md'] });
  const open = files.flatMap((file) =>
    readFileSync(join(PACKAGE_ROOT, file), 'utf8')
      .split('\n')
      .filter(listensEverywhere)
      .map((line) => `${file}: ${line.trim()}`),
  );
  expect(open).toEqual([]);
});
