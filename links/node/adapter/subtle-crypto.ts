/** The parts of Web Crypto with which drivers log in by SCRAM. Node.js would compute them in its thread pool. */
import { createHmac, pbkdf2Sync, webcrypto } from 'node:crypto';
import { completeLater } from '../event-loop.js';
import { toBytes } from '../files.js';
import { refuse } from '../incarnation.js';
import { replaceProperties, type Untyped } from '../real.js';

const keys = new WeakMap<object, Uint8Array>();

const nameOf = (algorithm: Untyped): string => (algorithm.name ?? algorithm).toUpperCase();
const hashOf = ({ hash }: Untyped) => nameOf(hash).replace('SHA-', 'SHA');
const bytesOf = (data: Untyped) => (ArrayBuffer.isView(data) ? toBytes(data) : new Uint8Array(data));

function resolveLater(bytes: Uint8Array): Promise<ArrayBuffer> {
  return new Promise((resolve) => completeLater(() => resolve(Uint8Array.from(bytes).buffer)));
}

function secretOf(key: Untyped, algorithm: Untyped, expected: string): Uint8Array {
  const isExpected = keys.has(key) && nameOf(algorithm) === expected && nameOf(key.algorithm) === expected;
  return isExpected ? keys.get(key)! : refuse(`uses the thread pool for ${nameOf(algorithm)}`);
}

export function installSubtleCrypto(): void {
  replaceProperties(webcrypto.subtle, {
    async importKey(format: string, data: unknown, algorithm: Untyped, extractable: boolean, usages: string[]) {
      if (format !== 'raw' || !['HMAC', 'PBKDF2'].includes(nameOf(algorithm)))
        refuse(`imports a key for ${nameOf(algorithm)}`);
      const key = { type: 'secret', algorithm, extractable, usages };
      keys.set(key, Uint8Array.from(bytesOf(data)));
      return key;
    },
    async sign(algorithm: unknown, key: Untyped, data: unknown) {
      const secret = secretOf(key, algorithm, 'HMAC');
      return resolveLater(createHmac(hashOf(key.algorithm), secret).update(bytesOf(data)).digest());
    },
    async deriveBits(algorithm: Untyped, key: unknown, bits: number) {
      const secret = secretOf(key, algorithm, 'PBKDF2');
      return resolveLater(
        pbkdf2Sync(secret, bytesOf(algorithm.salt), algorithm.iterations, bits / 8, hashOf(algorithm)),
      );
    },
  });
}
