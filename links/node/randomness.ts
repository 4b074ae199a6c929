/** Replaces every source of randomness with one seeded generator. */
import { wallMs } from './clocks.js';
import { completeLater } from './event-loop.js';
import { incarnation, perIncarnation } from './incarnation.js';
import { nodeError, realm, realRequire, replaceProperties, type Untyped } from './real.js';

/** The state of sfc32. With 128 bits, the sequences of different incarnations do not overlap. */
const generator = perIncarnation(() => {
  const state = Uint32Array.of(0x9e3779b9, incarnation.seed, incarnation.seed / 2 ** 32, 1);
  for (let round = 0; round < 16; round++) advance(state);
  return state;
});

function advance(state: Uint32Array): number {
  const result = (state[0] + state[1] + state[3]++) >>> 0;
  state[0] = state[1] ^ (state[1] >>> 9);
  state[1] = state[2] + (state[2] << 3);
  state[2] = ((state[2] << 21) | (state[2] >>> 11)) + result;
  return result;
}

/** Returns a number in [0, 1) with 53 random bits. */
export function seededRandom(): number {
  const state = generator();
  return ((advance(state) >>> 5) * 2 ** 26 + (advance(state) >>> 6)) / 2 ** 53;
}

/** Runs code that not every incarnation runs, without affecting the random numbers that follow. */
export function preservingRandomness<Result>(action: () => Result): Result {
  const before = generator().slice();
  const result = action();
  generator().set(before);
  return result;
}

function randomFillSync(target: Untyped, offset = 0, size?: number) {
  const unit = target.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(target.buffer ?? target, target.byteOffset, target.byteLength);
  const end = size === undefined ? bytes.length : (offset + size) * unit;
  const state = generator();
  for (let index = offset * unit; index < end; index++) bytes[index] = advance(state);
  return target;
}

function randomInt(...bounds: number[]): number {
  const [min, max] = bounds[1] === undefined ? [0, bounds[0]] : bounds;
  if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max))
    throw nodeError('ERR_INVALID_ARG_TYPE', 'The "min" and "max" arguments must be safe integers.', TypeError);
  if (max <= min) throw nodeError('ERR_OUT_OF_RANGE', 'The value of "max" is out of range.', RangeError);
  return min + Math.floor(seededRandom() * (max - min));
}

function formatUuid(bytes: Buffer, version: number): string {
  bytes[6] = (bytes[6] & 0x0f) | (version << 4);
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

const randomUUID = () => formatUuid(randomFillSync(Buffer.alloc(16)), 4);

function randomUUIDv7(): string {
  const bytes: Buffer = randomFillSync(Buffer.alloc(16));
  bytes.writeUIntBE(wallMs(), 0, 6);
  return formatUuid(bytes, 7);
}

/** Makes a synchronous function also accept a callback as its last argument. */
export function withOptionalCallback(compute: (...args: Untyped[]) => unknown) {
  return (...args: Untyped[]) => {
    const callback = typeof args.at(-1) === 'function' ? args.pop() : undefined;
    const result = compute(...args);
    return callback === undefined ? result : completeLater(() => callback(null, result));
  };
}

export function installRandomness(): void {
  const crypto = realRequire('node:crypto');
  const realRandom = Math.random;
  // An accessor on this object would make every function of Math slow.
  Math.random = () => (realm.isInProgram ? seededRandom() : realRandom());
  const randomBytes = withOptionalCallback((size) => randomFillSync(Buffer.alloc(size)));
  replaceProperties(crypto, {
    randomBytes,
    // Deprecated names of the same function.
    pseudoRandomBytes: randomBytes,
    prng: randomBytes,
    rng: randomBytes,
    randomFill: withOptionalCallback(randomFillSync),
    randomInt: withOptionalCallback(randomInt),
    randomFillSync,
    randomUUID,
    randomUUIDv7,
  });
  // This object is also the global `crypto`, and crypto.getRandomValues() forwards to it.
  replaceProperties(crypto.webcrypto, { getRandomValues: (array: unknown) => randomFillSync(array), randomUUID });
}
