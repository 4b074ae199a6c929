/**
 * Makes simulated machines trust the certificates for `hosts`. Most runtimes take an authority from a variable. Java and some
 * SDKs read a bundle of their own instead, so the link opens ours in its place. No public host can be reached anyway.
 */
import type { NativeServer } from '../../simulators/native/program.js';
import { findGroupWithHosts, type MemberGroupSection, type MembersSection, TLS_FILES } from '../adapter/api/members.js';
import { formatJavaTrustStore, issueAuthorityCertificate, issueHostCertificate } from './certificates.js';

type HostTrust = Pick<NativeServer, 'variables' | 'blobs' | 'redirects'>;

const AUTHORITY_FILE = '/run/tls/ca.pem';
const JAVA_STORE = '/run/tls/ca.jks';
const VARIABLES = [
  'SSL_CERT_FILE',
  'NODE_EXTRA_CA_CERTS',
  'REQUESTS_CA_BUNDLE',
  'CURL_CA_BUNDLE',
  'AWS_CA_BUNDLE',
  'GRPC_DEFAULT_SSL_ROOTS_FILE_PATH',
];
const REDIRECTS = {
  '/ca-certificates.crt': AUTHORITY_FILE,
  '/certifi/cacert.pem': AUTHORITY_FILE,
  '/security/cacerts': JAVA_STORE,
  '/java/cacerts': JAVA_STORE,
};

const byHosts = new Map<string, HostTrust>();

/** Returns what a machine of `group` gets, which is nothing unless some group has `hosts`. */
export function describeHostTrust(members: MembersSection, { hosts = [] }: MemberGroupSection = members): HostTrust {
  if (findGroupWithHosts(members) === undefined) return {};
  return byHosts.getOrInsertComputed(hosts.join(), () => {
    const authority = issueAuthorityCertificate();
    const own = hosts.length > 0 && issueHostCertificate(hosts);
    return {
      variables: Object.fromEntries(VARIABLES.map((name) => [name, AUTHORITY_FILE])),
      blobs: {
        [AUTHORITY_FILE]: authority.toString(),
        [JAVA_STORE]: formatJavaTrustStore(authority),
        ...(own && { [TLS_FILES['tls.cert']]: own.certificate.toString(), [TLS_FILES['tls.key']]: own.key }),
      },
      redirects: REDIRECTS,
    };
  });
}
