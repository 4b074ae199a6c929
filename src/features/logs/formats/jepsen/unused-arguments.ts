import { LogFormatError } from '../../../../history/logs/log-format-error.js';
import { formatToken, type ValueToken } from '../../../../history/transactions/tokens.js';
import type { EdnLexer } from '../edn/lexer.js';
import { readEdnValue } from '../edn/values.js';
import type { JepsenClient } from './clients.js';
import { functionNameOf, NO_TOKEN } from './operation-map.js';
import { splitPairAt } from './value-shapes.js';

/**
 * Watches the arguments of reads, dequeues and other operations that take none in their model. Such an argument may
 * select an object or a part of one, and ignoring it would compare unrelated results. It is harmless if it is the result,
 * which some logs copy to the invoke, or a constant placeholder that no write uses as a key.
 */
export function watchUnusedArguments(lexer: EdnLexer) {
  let first: { argument: ValueToken; f: ValueToken; at: number } | undefined;

  function readAt(at: number): ValueToken {
    lexer.at = at;
    return readEdnValue(lexer, 'a value');
  }

  function refuse({ argument, f, at }: NonNullable<typeof first>): never {
    const name = `:${functionNameOf(lexer.tokens, f)}`;
    throw new LogFormatError(
      at,
      `${name} has the argument ${formatToken(lexer.tokens, argument)}, but the built-in model takes none`,
      `if it names an object, log it as :key in every operation; if it means nothing, log nil; otherwise pass your own model with --model ./model.js`,
    );
  }

  return {
    /** Notes a successful operation, given the byte offset of its result. Throws LogFormatError. */
    add({ f, key, value, at }: Pick<JepsenClient, 'f' | 'key' | 'value' | 'at'>, result: number): void {
      if (value < 0 || key !== NO_TOKEN) return;
      const argument = readAt(value);
      if (Number.isNaN(argument) || (result >= 0 && readAt(result) === argument)) return;
      first ??= { argument, f, at };
      if (first.f === f && first.argument !== argument) refuse(first);
    },
    /** Throws LogFormatError if a written value is a pair that starts with the argument. */
    compareWithWrites(offsets: readonly number[]): void {
      if (first === undefined) return;
      for (const at of offsets) {
        const pair = splitPairAt(lexer, at);
        if (pair !== undefined && readAt(pair.first) === first.argument) refuse(first);
      }
    },
  };
}
