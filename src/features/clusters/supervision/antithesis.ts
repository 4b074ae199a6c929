/** Translates the local output of the Antithesis SDKs for Go, Python and Rust, which share one format. */

/** The value of `antithesis_assert`. */
interface Assertion {
  assert_type?: 'always' | 'sometimes' | 'reachability';
  message?: string;
  condition?: boolean;
  /** False in an entry of the catalog, which only declares the assertion. */
  hit?: boolean;
  /** False for AlwaysOrUnreachable and Unreachable. */
  must_hit?: boolean;
  details?: unknown;
  location?: { file?: string; begin_line?: number };
}

/** The Go SDK reports this as failed in every program that was built without cgo. It says nothing about the program. */
const CGO_ASSERTION = 'Go application under test compiled with CGO enabled';

/** Returns the events that a line amounts to, or undefined if it is not valid output of an SDK. */
export function translateAntithesisLine(fields: Record<string, unknown>): object[] | undefined {
  // The other lines have one key: the SDK's version, guidance, or the name of a lifecycle event.
  if (fields.antithesis_assert === undefined) return Object.keys(fields).length === 1 ? [] : undefined;
  const assertion: Assertion = Object(fields.antithesis_assert);
  const { assert_type: type, message, condition, hit, must_hit: mustHit, details, location } = assertion;
  if (typeof message !== 'string' || [condition, hit, mustHit].some((flag) => typeof flag !== 'boolean'))
    return undefined;
  if (message === CGO_ASSERTION) return [];

  const name = message || 'unnamed';
  const probe = (isHit: boolean) => (mustHit ? [{ kind: 'reached', name, ...(!isHit && { hit: false }) }] : []);
  const context = {
    ...(Object.keys(details ?? {}).length > 0 && { details }),
    ...(typeof location?.file === 'string' && { at: `${location.file}:${JSON.stringify(location.begin_line)}` }),
  };
  if (!hit) return probe(false);
  switch (type) {
    case 'always':
      return [{ kind: 'assert', name, ok: condition, ...context }, ...probe(true)];
    case 'sometimes':
      return probe(condition!);
    case 'reachability':
      return mustHit ? probe(true) : [{ kind: 'assert', name, ok: false, ...context }];
    default:
      return undefined;
  }
}
