import { createSqlParser } from '../sql/statement.js';
import { tokenizeSql, toWordSet } from '../sql/tokens.js';

/** The third group is the tag of a dollar quote. */
const TOKEN =
  /(?<blank>\s+|--[^\n]*|\/\*.*?(?:\*\/|$))|(?<literal>E'(?:\\.|''|[^'])*'?|'(?:''|[^'])*'?|(\$(?:[a-z_]\w*)?\$).*?(?:\3|$)|\d[\w.]*)|(?<parameter>\$\d+)|(?<name>"(?:""|[^"])*"?|[a-z_\x80-\uffff][\w$\x80-\uffff]*)|./gis;

export const parsePostgresql = createSqlParser({
  tokenize: (sql) => tokenizeSql(sql, TOKEN),
  beforeSecret: /^(?:CRYPT|PGP_SYM_\w+)$/,
  housekeeping: toWordSet('SET RESET SHOW DISCARD DEALLOCATE LISTEN UNLISTEN CLOSE PREPARE'),
  driverFunctions: toWordSet('VERSION CURRENT_SCHEMA CURRENT_SETTING SET_CONFIG PG_ADVISORY_UNLOCK_ALL'),
  // A user's table may begin with `pg_` too.
  catalogNames: toWordSet(
    'INFORMATION_SCHEMA PG_CATALOG PG_ATTRDEF PG_ATTRIBUTE PG_CLASS PG_COLLATION PG_CONSTRAINT PG_DATABASE PG_DESCRIPTION PG_ENUM ' +
      'PG_EXTENSION PG_INDEX PG_INDEXES PG_INHERITS PG_NAMESPACE PG_PROC PG_RANGE PG_ROLES PG_SETTINGS PG_TABLES PG_TIMEZONE_NAMES ' +
      'PG_TYPE PG_VIEWS',
  ),
});
