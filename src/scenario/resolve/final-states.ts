import type { ScenarioDocument } from '../document.js';
import type { ExpectedFinalState } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';
import { resolveValueRule } from './value-rules.js';

interface RawState {
  balances: Record<string, unknown>;
}

/** Resolves `finally` to the allowed final states. `accounts` is undefined if the configuration has errors. */
export function resolveFinally(
  document: ScenarioDocument,
  accounts: readonly string[] | undefined,
): ExpectedFinalState[] | undefined {
  if (document.value.finally === undefined) return undefined;
  const raw = document.value.finally as RawState | { anyOf: RawState[] } | null;
  const several = Array.isArray((raw as { anyOf?: unknown } | null)?.anyOf);
  const states = several ? (raw as { anyOf: RawState[] }).anyOf : [raw as RawState];
  return states.flatMap((state, i) => {
    const path = several ? ['finally', 'anyOf', i] : ['finally'];
    return document.isValid(path) ? [resolveState(document, state, path, accounts)] : [];
  });
}

function resolveState(
  document: ScenarioDocument,
  state: RawState,
  path: FieldPath,
  accounts: readonly string[] | undefined,
): ExpectedFinalState {
  const balances = Object.entries(state.balances).map(([account, rule]) => {
    const place = [...path, 'balances', account];
    if (accounts !== undefined && !accounts.includes(account)) {
      document.report({ path: place, key: true, ...unknownNameFields('account', account, accounts) });
    }
    return [account, resolveValueRule(document, place, rule)];
  });
  return { balances: Object.fromEntries(balances), where: document.where(path) };
}
