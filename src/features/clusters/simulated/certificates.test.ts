import { createPrivateKey } from 'node:crypto';
import { MEMBER_YEARS } from '../members/member-date.js';
import { issueAuthorityCertificate, issueHostCertificate } from './certificates.js';

test.each([1, 2, 3, 12, 30])('a certificate for %i names is valid at every date, and always the same', (count) => {
  const hosts = Array.from({ length: count }, (_, i) => `api${i}.test`);
  const { certificate, key } = issueHostCertificate(hosts);
  const authority = issueAuthorityCertificate();
  expect([certificate.checkIssued(authority), certificate.verify(authority.publicKey)]).toEqual([true, true]);
  expect(certificate.checkPrivateKey(createPrivateKey(key))).toBe(true);
  expect([...hosts, 'other.test'].filter((host) => certificate.checkHost(host))).toEqual(hosts);
  expect(new Date(certificate.validFrom).getFullYear()).toBeLessThan(MEMBER_YEARS.min);
  expect(new Date(certificate.validTo).getFullYear()).toBeGreaterThan(MEMBER_YEARS.max);
  expect(issueHostCertificate(hosts).certificate.fingerprint256).toBe(certificate.fingerprint256);
});
