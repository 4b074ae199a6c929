/**
 * Certificates for the `hosts` of groups. They have the same bytes on every machine and day, so runs repeat, and they are valid
 * at every simulated date. Their keys derive from fixed texts and protect nothing: only simulated machines may trust them.
 * Node.js can neither write a certificate nor sign without randomness, so both are done here. See RFC 5280 for the format.
 */
import { createECDH, createHash, createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';

const AUTHORITY = 'Touchstone simulator';
const SERVER = 'Simulated host';
/** Of the curve P-256. */
const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

const TAG = {
  boolean: 1,
  integer: 2,
  bits: 3,
  octets: 4,
  oid: 6,
  text: 12,
  utcTime: 23,
  time: 24,
  sequence: 48,
  set: 49,
};
const FIELD = { version: 0xa0, curve: 0xa0, extensions: 0xa3, keyId: 0x80, dnsName: 0x82 };
const OID = {
  p256: '2a8648ce3d030107',
  ecdsaWithSha256: '2a8648ce3d040302',
  commonName: '550403',
  subjectKeyId: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyId: '551d23',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
};

function der(tag: number, ...parts: (Buffer | string)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const size = toBytes(BigInt(body.length));
  return Buffer.concat([body.length < 128 ? Buffer.of(tag) : Buffer.of(tag, 128 + size.length), size, body]);
}

function toBytes(number: bigint, minLength = 1): Buffer {
  const digits = number.toString(16).padStart(2 * minLength, '0');
  return Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex');
}

const toNumber = (bytes: Buffer) => BigInt(`0x${bytes.toString('hex')}`);
const hash = (data: Buffer | string) => createHash('sha256').update(data).digest();
const sequence = (...parts: Buffer[]) => der(TAG.sequence, ...parts);
const oid = (name: keyof typeof OID) => der(TAG.oid, Buffer.from(OID[name], 'hex'));
/** The first bit is the sign. */
const integer = (number: bigint) => der(TAG.integer, toBytes(number, Math.floor(number.toString(2).length / 8) + 1));
const distinguishedName = (name: string) => sequence(der(TAG.set, sequence(oid('commonName'), der(TAG.text, name))));
const keyIdOf = (name: string) => hash(`ID of ${name}`).subarray(0, 20);
const TRUE = der(TAG.boolean, Buffer.of(255));

function extension(name: keyof typeof OID, value: Buffer, isCritical = false): Buffer {
  return sequence(oid(name), ...(isCritical ? [TRUE] : []), der(TAG.octets, value));
}

function privateKeyOf(name: string) {
  const key = sequence(integer(1n), der(TAG.octets, hash(name)), der(FIELD.curve, oid('p256')));
  return createPrivateKey({ key, format: 'der', type: 'sec1' });
}

/** ECDSA with the authority's key, and a nonce that follows from the data. */
function sign(data: Buffer): Buffer {
  const nonce = toNumber(hash(hash(data))) % ORDER;
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(toBytes(nonce, 32));
  const r = toNumber(curve.getPublicKey().subarray(1, 33)) % ORDER;
  // The order is prime, so the inverse is the power ORDER - 2.
  let inverse = 1n;
  for (const bit of (ORDER - 2n).toString(2)) inverse = (inverse * inverse * (bit === '1' ? nonce : 1n)) % ORDER;
  return sequence(integer(r), integer((inverse * (toNumber(hash(data)) + r * toNumber(hash(AUTHORITY)))) % ORDER));
}

function issue(subject: string, ...extensions: Buffer[]): X509Certificate {
  const algorithm = sequence(oid('ecdsaWithSha256'));
  const keyIds = [
    extension('subjectKeyId', der(TAG.octets, keyIdOf(subject))),
    extension('authorityKeyId', sequence(der(FIELD.keyId, keyIdOf(AUTHORITY)))),
  ];
  const serial = toNumber(hash(Buffer.concat(extensions)).subarray(0, 16));
  const content = sequence(
    der(FIELD.version, integer(2n)),
    integer(serial),
    algorithm,
    distinguishedName(AUTHORITY),
    sequence(der(TAG.utcTime, '700102000000Z'), der(TAG.time, '22000101000000Z')),
    distinguishedName(subject),
    createPublicKey(privateKeyOf(subject)).export({ format: 'der', type: 'spki' }),
    der(FIELD.extensions, sequence(...keyIds, ...extensions)),
  );
  return new X509Certificate(sequence(content, algorithm, der(TAG.bits, Buffer.of(0), sign(content))));
}

export function issueAuthorityCertificate(): X509Certificate {
  const signsCertificates = der(TAG.bits, Buffer.of(2, 0b100));
  return issue(
    AUTHORITY,
    extension('basicConstraints', sequence(TRUE), true),
    extension('keyUsage', signsCertificates, true),
  );
}

/** The key is in PEM. */
export function issueHostCertificate(hosts: readonly string[]): { certificate: X509Certificate; key: string } {
  const certificate = issue(
    SERVER,
    extension('subjectAltName', sequence(...hosts.map((host) => der(FIELD.dnsName, host)))),
    extension('extendedKeyUsage', sequence(oid('serverAuth'))),
  );
  return { certificate, key: String(privateKeyOf(SERVER).export({ format: 'pem', type: 'pkcs8' })) };
}

/** Returns a key store in the format JKS, with one trusted certificate and Java's usual password. */
export function formatJavaTrustStore({ raw }: X509Certificate): Buffer {
  const number = (value: number, length = 4) => toBytes(BigInt(value), length);
  const text = (value: string) => Buffer.concat([number(value.length, 2), Buffer.from(value)]);
  const magic = number(0xfeedfeed);
  const version = number(2);
  const count = number(1);
  const trustedEntry = number(2);
  const date = number(0, 8);
  const store = Buffer.concat([
    magic,
    version,
    count,
    trustedEntry,
    text('touchstone'),
    date,
    text('X.509'),
    number(raw.length),
    raw,
  ]);
  const password = Buffer.from('changeit', 'utf16le').swap16();
  return Buffer.concat([store, createHash('sha1').update(password).update('Mighty Aphrodite').update(store).digest()]);
}
