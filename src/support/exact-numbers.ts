/**
 * Numbers that keep all their digits. Each value has exactly one form, so `===`, Sets and templates work on all three:
 *
 * | Form | For | Example |
 * |---|---|---|
 * | number | a safe integer, and any decimal that a double prints back | 18.9 |
 * | bigint | an integer beyond 2^53 | 9007199254740993, 1e+16 |
 * | LongDecimal | a decimal with more digits than a double holds | 1700000000.123456789 |
 *
 * A number stands for the decimal that it prints as, so `addExact(0.1, 0.2)` is 0.3. The functions begin with the case of safe
 * integers, which V8 inlines.
 *
 * There is one exception. A value from 1e40 on that is written as a double, such as 1e+300, stays one: no language has such
 * integers of a fixed size, and it would come back with hundreds of digits.
 */

export type ExactNumber = number | bigint | LongDecimal;

/** TypeScript does not declare `JSON.rawJSON` yet. */
export const toRawJson = (text: string): unknown => Object(JSON).rawJSON(text);

/** Operators see the nearest double. Equal values are the same object. */
export interface LongDecimal {
  /** It is a field, so that even a plain copy differs from that of another value. */
  readonly decimal: string;
  valueOf(): number;
  toString(): string;
  toJSON(): unknown;
}

const LONG_DECIMAL: Omit<LongDecimal, 'decimal'> & ThisType<LongDecimal> = {
  valueOf() {
    return Number(this.decimal);
  },
  toString() {
    return this.decimal;
  },
  toJSON() {
    return toRawJson(this.decimal);
  },
};

const longDecimals = new Map<string, WeakRef<LongDecimal>>();
const collected = new FinalizationRegistry<string>((text) => {
  if (longDecimals.get(text)?.deref() === undefined) longDecimals.delete(text);
});

function internLongDecimal(decimal: string): LongDecimal {
  const known = longDecimals.get(decimal)?.deref();
  if (known !== undefined) return known;
  const created: LongDecimal = Object.freeze(Object.assign(Object.create(LONG_DECIMAL), { decimal }));
  longDecimals.set(decimal, new WeakRef(created));
  collected.register(created, decimal);
  return created;
}

export function isLongDecimal(value: unknown): value is LongDecimal {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === LONG_DECIMAL;
}

export function isExactNumber(value: unknown): value is ExactNumber {
  return typeof value === 'number' || typeof value === 'bigint' || isLongDecimal(value);
}

export function isExactInteger(value: unknown): value is number | bigint {
  return Number.isSafeInteger(value) || typeof value === 'bigint';
}

/** Whether a JSON value is an object or a list. */
export function isJsonContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !isLongDecimal(value);
}

/** The value `units / 10^scale`. The scale is not negative. */
interface Decimal {
  units: bigint;
  scale: number;
}

function parseDecimal(text: string): Decimal {
  const [, whole, fraction = '', exponent = '0'] = /^(-?\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(text)!;
  const scale = fraction.length - Number(exponent);
  const units = BigInt(whole + fraction);
  return scale < 0 ? { units: units * 10n ** BigInt(-scale), scale: 0 } : { units, scale };
}

function toDecimal(value: ExactNumber): Decimal {
  return isExactInteger(value) ? { units: BigInt(value), scale: 0 } : parseDecimal(String(value));
}

const unitsAt = ({ units, scale }: Decimal, finer: number) => units * 10n ** BigInt(finer - scale);

function isSameDecimal(a: Decimal, b: Decimal): boolean {
  const scale = Math.max(a.scale, b.scale);
  return unitsAt(a, scale) === unitsAt(b, scale);
}

/** A double prints back every decimal of this many significant digits. */
export const DOUBLE_DIGITS = 15;

function fromDecimal({ units, scale }: Decimal): ExactNumber {
  for (; scale > 0 && units % 10n === 0n; scale--) units /= 10n;
  if (scale === 0) return Number.isSafeInteger(Number(units)) ? Number(units) : units;
  const digits = String(units < 0n ? -units : units).padStart(scale + 1, '0');
  const text = `${units < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  const double = Number(text);
  return isFiniteExact(double) && isSameDecimal(toDecimal(double), { units, scale }) ? double : internLongDecimal(text);
}

const MIN_FLOAT = 1e40;

/** Parses a number of JSON. */
export function parseExactNumber(text: string): ExactNumber {
  const double = Number(text);
  if (/^-?\d+$/.test(text)) return Number.isSafeInteger(double) ? double : BigInt(text);
  // An exponent out of a double's range would take any amount of memory.
  if (double === 0 || !Number.isFinite(double)) return double;
  if (text === String(double) && !Number.isInteger(double)) return double;
  const decimal = parseDecimal(text);
  if (Math.abs(double) >= MIN_FLOAT && isSameDecimal(decimal, toDecimal(double))) return double;
  // C libraries print 0.1 as 0.10000000000000001.
  const isShort = Number(double.toPrecision(DOUBLE_DIGITS)) === double && !Number.isInteger(double);
  return isShort && isSameDecimal(decimal, parseDecimal(double.toPrecision(17))) ? double : fromDecimal(decimal);
}

/** A reviver for `JSON.parse`. */
export function reviveExactNumber(_key: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' ? parseExactNumber(context!.source!) : value;
}

/** The exponent of a number that may be 10^16 or more, or a text that looks like it. */
const EXPONENT = /\d[eE][+\d]+(?:[\s,}\]]|$)/;

const isDigitOrPoint = (code: number) => (code >= 48 && code <= 57) || code === 46;

/** Whether `JSON.parse` may need `reviveExactNumber` for a text. A reviver makes it several times slower. */
function mayHaveLongNumber(text: string): boolean {
  // Each run of 16 digits includes one of these positions.
  for (let at = DOUBLE_DIGITS; at < text.length; at += DOUBLE_DIGITS + 1) {
    if (!isDigitOrPoint(text.charCodeAt(at))) continue;
    let start = at;
    while (start > 0 && isDigitOrPoint(text.charCodeAt(start - 1))) start--;
    while (at < text.length && isDigitOrPoint(text.charCodeAt(at))) at++;
    // Hashes and IDs have such runs too, but within a string.
    if (at - start > DOUBLE_DIGITS && !/[\w"]/.test(text.charAt(start - 1))) return true;
  }
  return EXPONENT.test(text);
}

/** Like `JSON.parse`, but rounds no number. */
// biome-ignore lint/suspicious/noExplicitAny: it replaces JSON.parse.
export function parseWithExactNumbers(text: string): any {
  return mayHaveLongNumber(text) ? JSON.parse(text, reviveExactNumber) : JSON.parse(text);
}

/** The `toJSON` that exact-json.ts gives to bigints. */
export function bigIntToJson(this: bigint): unknown {
  return toRawJson(String(this));
}

/**
 * Like `JSON.stringify`, for a value that is sent or recorded. Users' code often gives bigints a `toJSON` that returns strings, and
 * that must not change a large integer which only passes through. A small bigint comes from that code, so its `toJSON` applies.
 */
export function stringifyExactJson(value: unknown): string {
  const { toJSON } = Object(BigInt.prototype);
  if (toJSON !== undefined && toJSON !== bigIntToJson) return JSON.stringify(value, replaceLargeInteger);
  try {
    return JSON.stringify(value);
  } catch {
    // In a node, bigints have no `toJSON`. They are rare, and a replacer would slow down every message.
    return JSON.stringify(value, replaceLargeInteger);
  }
}

/** A replacer for `JSON.stringify`, which has called `toJSON` by then. */
export function replaceLargeInteger(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  const isLarge = typeof original === 'bigint' && !Number.isSafeInteger(Number(original));
  if (isLarge) return toRawJson(String(original));
  return typeof value === 'bigint' ? toRawJson(String(value)) : value;
}

/** Like `Number`, but rounds neither a number nor the text of one. */
export function toExactNumber(value: unknown): ExactNumber {
  if (isExactNumber(value)) return value;
  return typeof value === 'string' && /^-?\d+(\.\d+)?$/.test(value) ? parseExactNumber(value) : Number(value);
}

export const isFiniteExact = (value: ExactNumber): boolean => typeof value !== 'number' || Number.isFinite(value);

export function addExact(a: ExactNumber, b: ExactNumber): ExactNumber {
  if (Number.isSafeInteger(a) && Number.isSafeInteger(b)) {
    const sum = (a as number) + (b as number);
    if (Number.isSafeInteger(sum)) return sum;
  }
  return addDecimals(a, b);
}

function addDecimals(a: ExactNumber, b: ExactNumber): ExactNumber {
  if (!isFiniteExact(a) || !isFiniteExact(b)) return Number(a) + Number(b);
  const x = toDecimal(a);
  const y = toDecimal(b);
  const scale = Math.max(x.scale, y.scale);
  return fromDecimal({ units: unitsAt(x, scale) + unitsAt(y, scale), scale });
}

export function negateExact(value: ExactNumber): ExactNumber {
  if (typeof value !== 'object') return -value;
  return internLongDecimal(value.decimal.startsWith('-') ? value.decimal.slice(1) : `-${value.decimal}`);
}

export const subtractExact = (a: ExactNumber, b: ExactNumber): ExactNumber => addExact(a, negateExact(b));

export function sumExact(values: Iterable<ExactNumber>): ExactNumber {
  let total: ExactNumber = 0;
  for (const value of values) total = addExact(total, value);
  return total;
}

export function isBelow(a: ExactNumber, b: ExactNumber): boolean {
  return typeof a !== 'object' && typeof b !== 'object' ? a < b : Number(subtractExact(a, b)) < 0;
}

export const isPositive = (value: ExactNumber): boolean => isBelow(0, value);
export const isNegative = (value: ExactNumber): boolean => isBelow(value, 0);
export const minExact = (a: ExactNumber, b: ExactNumber): ExactNumber => (isBelow(b, a) ? b : a);
export const maxExact = (a: ExactNumber, b: ExactNumber): ExactNumber => (isBelow(a, b) ? b : a);
export const absExact = (value: ExactNumber): ExactNumber => (isNegative(value) ? negateExact(value) : value);

/** Whether doubles can add and subtract these values, each up to twice, without rounding. */
export function areSmallIntegers(values: readonly ExactNumber[]): boolean {
  let magnitude = 0;
  for (const value of values) magnitude += Number.isInteger(value) ? Math.abs(value as number) : Infinity;
  return Number.isSafeInteger(2 * magnitude);
}

/** An amount in terms of which others are integers, so that a search can use plain arithmetic. */
export interface CommonUnit {
  size: ExactNumber;
  /** Returns how many units a finite value has, rounded down. */
  count(value: ExactNumber): bigint;
  times(count: number | bigint): ExactNumber;
}

/** Returns the greatest common divisor of the finite values: 0.1 for 20, 0.2 and 0.7. It is 1 if all are 0. */
export function findCommonUnit(values: readonly ExactNumber[]): CommonUnit {
  const decimals = [...new Set(values)].filter(isFiniteExact).map(toDecimal);
  const scale = decimals.reduce((finest, one) => Math.max(finest, one.scale), 0);
  let units = 0n;
  for (const one of decimals) for (let rest = unitsAt(one, scale); rest !== 0n;) [units, rest] = [rest, units % rest];
  units = units < 0n ? -units : units || 1n;
  return {
    size: fromDecimal({ units, scale }),
    count(value) {
      const decimal = toDecimal(value);
      const finest = Math.max(scale, decimal.scale);
      const dividend = unitsAt(decimal, finest);
      const divisor = unitsAt({ units, scale }, finest);
      return dividend / divisor - (dividend % divisor < 0n ? 1n : 0n);
    },
    times: (count) => fromDecimal({ units: units * BigInt(count), scale }),
  };
}
