import { compileLocalAddress, findBuiltInAddress } from './built-in-addresses.js';

test.each([
  ['a.js', "const DATABASE_URL = 'postgres://localhost:5432/a';", 1],
  ['a.js', "new Pool({ host: 'localhost',\n port: 5432 })", 2],
  ['a.js', "use(process.env.DATABASE_URL);\nuse('postgres://me@localhost/a?ssl=0');", 2],
  ['a.js', "process.env.PG_URL || 'postgres://localhost/a'", 1],
  ['a.js', "process.env.DATABASE_URL ??\n 'postgres://localhost:5432/a'", undefined],
  ['a.js', "fetch('http://localhost:54321')", undefined],
  ['a.go', 'url := os.Getenv("DATABASE_URL")\nif url == "" {\nurl = "postgres://localhost/a"', undefined],
  ['a.py', 'os.getenv(\n"DATABASE_URL",\n"postgresql+psycopg://localhost/a")', undefined],
  ['a.py', "port=int(os.getenv('DB_PORT', 5432))", 1],
  ['a.js', 'Number(process.env.DB_PORT) || 5432', 1],
  ['/.env', 'DATABASE_URL=postgres://localhost/a\nDIRECT_URL=postgres://localhost/a', 2],
])('in %s, %j has a built-in address on line %s', (path, text, line) => {
  expect(findBuiltInAddress({ path, text }, compileLocalAddress(5432, 'postgresql://'), ['DATABASE_URL'])).toBe(line);
});

test.each([
  ['redis.Redis()', true],
  ["redis.Redis(host='localhost', db=1, decode_responses=True)", true],
  ['redis.Redis(host=url.hostname, port=url.port)', false],
  ['redis.Redis(connection_pool=pool)', false],
])('%s uses the usual port: %s', (text, expected) => {
  expect(compileLocalAddress(6379, 'redis://').test(text)).toBe(expected);
});
