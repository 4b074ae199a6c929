import { maskReportText } from '../../../history/output-masking.js';
import { clipWireText as clip } from '../../../history/secret-fields.js';
import { addSecrets } from '../../../support/secrets/redact.js';
import { parsePostgresql } from './postgresql/dialect.js';
import { formatResultRow } from './sql/results.js';
import { formatSql } from './sql/statement.js';

addSecrets([{ value: 'from-the-environment' }]);

test.each([
  ['a from-the-environment b', 'a *** b'],
  ['postgres://ann:p@ss@db/shop', 'postgres://***@db/shop'],
  ['/a?apiKey=x&key=7&user%5Bpassword%5D=y', '/a?apiKey=***&key=7&user%5Bpassword%5D=***'],
  ['{"clientSecret": "a \\" b", "id": 1}', '{"clientSecret": "***", "id": 1}'],
  ['{"credentials":{"a":["}"]},"id":1}', '{"credentials":***,"id":1}'],
  ['{"body":"{\\"password\\":\\"a b\\",\\"id\\":1}"}', '{"body":"{\\"password\\":\\"***\\",\\"id\\":1}"}'],
  ['{"password":"cut of', '{"password":"***"'],
  ['{"token":"abc","pwd":1234}', '{"token":"***","pwd":***}'],
  ['{:password=>"a", "api_key" => "b"}', '{:password=>"***", "api_key" => "***"}'],
  ["{'password': b'a'}", "{'password': b'***'}"],
  ['sent Bearer abcdefgh.ijk', 'sent Bearer ***'],
])('masks %s', (text, masked) => expect(clip(text, 200)).toBe(masked));

test.each([
  '{"idempotency_key":"a","idempotencyToken":"b","key":"c","token":33,"fencing_token":"1234567","password":null}',
  'GET lock:token:abc',
  'UPDATE locks SET token = token + 1 WHERE token = $1',
  '{"author":"ann","passenger":"bob","tokens":"5 left","secretary":"eve"}',
])('leaves %s as it is', (text) => expect(clip(text, 200)).toBe(text));

describe('SQL', () => {
  const parameters = ['one', 'two', 'three'].map((text) => ({ text, isBare: false }));
  test.each([
    ["CREATE ROLE a PASSWORD E'x\\'y' VALID UNTIL 'z'", "CREATE ROLE a PASSWORD '***' VALID UNTIL 'z'"],
    [
      'UPDATE u SET "passwordHash" = crypt($1, $2), name = $3',
      `UPDATE u SET "passwordHash" = crypt('***', '***'), name = 'three'`,
    ],
    [
      'SELECT $1 FROM u WHERE $1 = u.password AND id = $2',
      "SELECT '***' FROM u WHERE '***' = u.password AND id = 'two'",
    ],
    ['SELECT a FROM u WHERE lower(token) = $1 OR b = $2', "SELECT a FROM u WHERE lower(token) = '***' OR b = 'two'"],
    [
      "INSERT INTO u (a, secret) VALUES (f($1, 2), $2), ($3, 'x')",
      "INSERT INTO u (a, secret) VALUES (f('one', 2), '***'), ('three', '***')",
    ],
    [
      'INSERT INTO u (a, secret) SELECT * FROM unnest($1, $2)',
      "INSERT INTO u (a, secret) SELECT * FROM unnest('***', '***')",
    ],
    ["DO $$ BEGIN CREATE ROLE a PASSWORD 'x'; END $$", "DO $$ BEGIN CREATE ROLE a PASSWORD '***'; END $$"],
    ["SELECT '$1', $$ $2 $$, $3 /* $1 */ FROM t", "SELECT '$1', $$ $2 $$, 'three' FROM t"],
    [`SELECT t.id, ${'t.other, '.repeat(500)}f(1, 2) FROM t WHERE id = $1`, "SELECT t.id, … FROM t WHERE id = 'one'"],
  ])('is shown with its parameters and without secrets (%#)', (sql, line) =>
    expect(formatSql(parsePostgresql(sql), parameters, clip).line).toBe(line),
  );

  test.each([
    ['select * from t for no key update', 'read'],
    ['WITH a AS (UPDATE t SET n = 1 RETURNING n) SELECT * FROM a', 'write'],
    ['BEGIN; SELECT n FROM t', 'transaction'],
    ['SET TRANSACTION ISOLATION LEVEL SERIALIZABLE', 'transaction'],
    ['SELECT version FROM accounts', 'read'],
    ['SELECT pg_catalog.version()', 'housekeeping'],
    ['SELECT t.oid FROM pg_type t', 'housekeeping'],
    ['SELECT transfer(1, 2)', undefined],
    ['select * from queue.add_job($1)', undefined],
    ['select * from "queue"."add_job"($1)', undefined],
    ['SELECT id FROM transfer(1, 2)', undefined],
    ['SELECT * FROM unnest($1)', 'read'],
    ['SELECT * FROM ((SELECT n FROM t)) a', 'read'],
    ['SELECT extract(epoch FROM now()) FROM t', 'read'],
    ['SELECT n FROM t WHERE a IS DISTINCT FROM lower(b)', 'read'],
  ])('%s has the role %s', (sql, role) => expect(parsePostgresql(sql).role).toBe(role));
});

test('masks a token in the row that its lookup returns', () => {
  const sql = parsePostgresql(`SELECT * FROM "authtoken_token" WHERE "authtoken_token"."key" = 'hunter2'`);
  const row = [{ name: 'key', value: { text: 'hunter2', isBare: false } }];
  expect(formatResultRow(row, clip, formatSql(sql, [], clip).secrets)).toBe("key='***'");
});

test('a value that a decoder masks is also masked where it has no name', () => {
  const sql = parsePostgresql("INSERT INTO users (name, password) VALUES ('ann-1234', 'made-up-1')");
  formatSql(sql, [], clip);
  expect(maskReportText('stored made-up-1 for ann-1234')).toBe('stored *** for ann-1234');
});
