import { matchesStart, type NamedExchange } from '../message-pattern.js';

/** `text` is the start of one of the request's statements, however that is spelled. */
export function matchesStatement(text: string, exchange: NamedExchange): boolean {
  const { request, label, topic = request } = exchange;
  const pattern = normalizeSql(text)
    .replace(/ ?(?:\*|\$\d+) ?/g, '*')
    .replace(/;$/, '');
  const query = normalizeSql(topic);
  const statements = query.match(/(?:'[^']*'?|[^;'])+/g) ?? [];
  if ([query, ...statements.slice(1)].some((statement) => matchesStart(pattern, statement))) return true;
  return pattern === normalizeSql(label ?? '') || listPlainStatements(query).some((one) => matchesStart(pattern, one));
}

/** Returns the statements of a normalized query as a person would write them: without qualifiers, and with the usual verbs. */
function listPlainStatements(query: string): string[] {
  const plain = query.replace(/('[^']*'?)|\b[A-Z_]\w*\.|(?<=\b(?:UPDATE|FROM) )ONLY /g, '$1');
  // The END of a function's body commits nothing.
  return (plain.match(/(?:'[^']*'?|(\$(?:[A-Z_]\w*)?\$).*?(?:\1|$)|[^;'])+/g) ?? []).map((statement) =>
    statement
      .replace(/^END\b/, 'COMMIT')
      .replace(/^ABORT\b/, 'ROLLBACK')
      .replace(/^START TRANSACTION\b/, 'BEGIN'),
  );
}

function normalizeSql(sql: string): string {
  return sql
    .toUpperCase()
    .replace(/["`]/g, '')
    .replace(/\s+/g, ' ')
    .replace(/ ?([(),;=]) ?/g, '$1')
    .trim();
}
