import type { Header } from '../../../history/header.js';
import { EPOCH_SECONDS } from '../../../hosts/sim/clock.js';
import { formatMemberDate } from '../members/member-date.js';

/** The wordings of OpenSSL, Node.js, Go, Java, .NET, rustls, GnuTLS and Erlang. */
const CERTIFICATE_VALIDITY =
  /cert\w*\b.{0,40}\b(not yet valid|not valid (yet|before)|expired)|cert(ificate)?_?(not_?yet_?valid|(has_)?expired)|NotValidYet|NotTimeValid|NotBefore:|validity check failed|not yet activated/i;

/** Returns a sentence about the simulated date, if one of a failed run's texts complains about a certificate's validity. */
export function explainCertificateDate({ host, spec, date }: Header, texts: readonly string[]): string | undefined {
  if (host !== 'sim' || spec.members === undefined || !texts.some((text) => CERTIFICATE_VALIDITY.test(text)))
    return undefined;
  const start = date ?? formatMemberDate(EPOCH_SECONDS * 1000);
  return `a certificate may not be valid at the simulated date, ${start}. Set "date" under "members" in the system file to today or to another date`;
}
