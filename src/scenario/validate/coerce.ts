import type { GrammarSchema } from '../schema/definitions.js';

/** The value that a string unambiguously stands for, or a suggestion if it is ambiguous. */
export type Coercion = { value: number | [number, number] } | { nearest: string } | undefined;

const PLAIN = /^[-+]?\d+(?:\.\d+)?$/;
const GROUPED = /^\d{1,3}(?:[ _']\d{3})+$/;
const PERCENT = /^(\d+(?:[.,]\d+)?) ?%$/;
const COMMA = /^([-+]?\d+),(\d+)$/;
const RANGE = /^(\d+) ?(?:-|–|\.\.|to|,) ?(\d+)$/;

/** Converts strings such as `"11"`, `0,1`, `10%`, `1 000` and `1-6` where the schema expects a number or a pair. */
export function coerceString(raw: unknown, schema: GrammarSchema): Coercion {
  if (typeof raw !== 'string') return undefined;
  const text = raw.trim();
  const schemas = [schema, ...((schema.anyOf ?? schema.oneOf ?? []) as GrammarSchema[])];
  const numeric = schemas.find(({ type }) => [type].flat().some((one) => one === 'integer' || one === 'number'));
  if (numeric !== undefined) return coerceNumber(text, numeric);
  const [, low, high] = RANGE.exec(text) ?? [];
  const isPair = schemas.some(({ type, maxItems }) => type === 'array' && maxItems === 2);
  return isPair && high !== undefined ? { value: [Number(low), Number(high)] } : undefined;
}

function coerceNumber(text: string, { type, maximum }: GrammarSchema): Coercion {
  if (PLAIN.test(text)) return { value: Number(text) };
  if (GROUPED.test(text)) return { value: Number(text.replace(/[ _']/g, '')) };
  const [, share] = PERCENT.exec(text) ?? [];
  if (share !== undefined && maximum === 1) return { value: Number(share.replace(',', '.')) / 100 };
  const [, whole, rest] = COMMA.exec(text) ?? [];
  if (whole === undefined) return undefined;
  // "1,000" means one thousand in some locales and one in others.
  if (rest!.length === 3 && /[1-9]/.test(whole)) return { nearest: `${whole}${rest}` };
  return type === 'number' ? { value: Number(`${whole}.${rest}`) } : undefined;
}
