/**
 * Compiles a user's regular expression for printed lines. It may also have Python's `(?P<name>...)`, `(?P=name)` and a leading
 * `(?i)`. Throws a SyntaxError.
 */
export function compilePrintPattern(pattern: string): RegExp {
  const source = pattern.replace(/\\.|\(\?P<|\(\?P=(\w+)\)/g, (token, name) =>
    name === undefined ? token.replace('(?P<', '(?<') : `\\k<${name}>`,
  );
  return source.startsWith('(?i)') ? new RegExp(source.slice('(?i)'.length), 'i') : new RegExp(source);
}
