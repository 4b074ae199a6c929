import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ErrorObject } from 'ajv';
import { createAjv } from '../../support/data/schema-fast-path.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { CertificateFile } from '../certificate.js';
import { parseExactJson } from '../json/exact-json.js';
import { describeSchemaError } from './schema-error.js';

/** Thrown if a file is not a well-formed certificate. The message gives the reason. */
export class CertificateFileError extends Error {}

/** Parses a certificate and validates it against specs/certificate.schema.json. Throws CertificateFileError. */
export function parseCertificate(text: string): Pick<CertificateFile, 'certificate'> & Partial<CertificateFile> {
  let document: unknown;
  try {
    document = parseExactJson(text);
  } catch {
    throw new CertificateFileError('the file is not valid JSON');
  }
  const { touchstone, certificate } = (document ?? {}) as Partial<CertificateFile>;
  if (touchstone !== 'certificate' || certificate === undefined)
    throw new CertificateFileError('the file must have "touchstone": "certificate" and a "certificate" key');
  const schema = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs/certificate.schema.json'), 'utf8'));
  const validate = createAjv({ discriminator: true, strict: false }).compile<CertificateFile>(schema);
  if (!validate(document)) throw new CertificateFileError(describeError(validate.errors![0]!));
  return document;
}

function describeError(error: ErrorObject): string {
  if (error.keyword === 'discriminator') return `unknown certificate kind ${JSON.stringify(error.params.tagValue)}`;
  const { path, message } = describeSchemaError(error);
  return `${path === '' ? 'the file' : path} ${message} (see specs/certificate.schema.json)`;
}
