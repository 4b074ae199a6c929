import type { ReportYamlError } from './syntax-errors.js';

const INTEGER = /^(?:[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+)$/;
const FRACTION = /^[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?$/;
const NON_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;

/**
 * Parses an unquoted scalar according to the YAML 1.2 core schema. An integer beyond 2^53 is a bigint.
 * `fraction` is true for a whole number written as a float.
 */
export function parsePlainScalar(
  text: string,
  start: number,
  report: ReportYamlError,
): { value: string | number | bigint | boolean | null; fraction?: boolean } {
  if (text === '' || text === '~' || /^(?:null|Null|NULL)$/.test(text)) return { value: null };
  if (/^(?:true|True|TRUE)$/.test(text)) return { value: true };
  if (/^(?:false|False|FALSE)$/.test(text)) return { value: false };
  if (INTEGER.test(text)) {
    // + 0 turns -0 into 0.
    const value = Number(text) + 0;
    return { value: Number.isSafeInteger(value) ? value : BigInt(text) };
  }
  if (NON_FINITE.test(text)) {
    report(start, `${text} is not a finite number`, 'a finite number');
    return { value: text };
  }
  if (!FRACTION.test(text)) return { value: text };
  const value = Number(text);
  if (!Number.isFinite(value)) report(start, `${text} is too large`, 'a finite number');
  return Number.isInteger(value) ? { value, fraction: true } : { value };
}
