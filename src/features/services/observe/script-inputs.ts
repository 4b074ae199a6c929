import type { ScriptContext } from '../../search/scripts/script-context.js';
import type { OperationRow } from '../model/operation-row.js';

/** What it takes to write the scripts of a service, and to trace them. */
export interface ScriptInputs extends ScriptContext {
  /**
   * Set if the system has no rules, so that only the stores and the reads can show an effect. An update without a visible effect then gets
   * a problem in its row, even without a store. It is not listed as `ineffective`, because the serial runs show that themselves.
   */
  isComparedOnly?: boolean;
  /** Set if the scripts run one after another on the same members. */
  sharesMembers?: boolean | undefined;
  /** Set for `conform --dry-run`. Its scripts take turns on one start of the members, and in real time do not wait for late work. */
  isDryRun?: boolean | undefined;
  /** Set if no optional script is traced, such as those that look for a further state or a limit. */
  isBrief?: boolean | undefined;
  /** Gets each operation's row for the table that `conform` prints first, as soon as the row is known. */
  onOperation?: ((row: OperationRow) => void) | undefined;
}
