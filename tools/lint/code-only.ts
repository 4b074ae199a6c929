import { parse } from '@babel/parser';

/** The labels of the tokens that hold text. A comment has no label. */
const TEXT_TOKENS = [undefined, 'string', 'regexp', '...`', '...$' + '{'];

/**
 * Replaces comments, strings and regular expressions in a TypeScript source with spaces, so that lint rules match only
 * code. Line breaks and the code inside a template's `${}` are kept.
 */
export function codeOnly(source: string): string {
  const { tokens } = parse(source, {
    sourceType: 'module',
    plugins: ['typescript'],
    tokens: true,
    errorRecovery: true,
  });
  let code = '';
  for (const { type, start, end } of tokens!)
    if (TEXT_TOKENS.includes(type.label))
      code += source.slice(code.length, start) + source.slice(start, end).replace(/[^\n]/g, ' ');
  return code + source.slice(code.length);
}
