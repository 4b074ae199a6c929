import { UsageError } from '../../../app/usage-error.js';
import type { MaelstromFlags } from './test-flags.js';
import { listNemesisNames, splitList } from './test-scenario.js';

/** What an editor or a web page puts in place of a flag's hyphens, or in front of them. */
const DAMAGED_PREFIX = /^[\p{Pd}\p{Z}\p{Cf}\u2212\s]+/u;

/**
 * Whatever is not a flag goes to the node, so a mistyped flag would silently drop a fault or a target. Throws UsageError
 * for a flag whose hyphens were damaged, and returns warnings about other arguments that may be meant for the test.
 * `known` lists the long flags.
 */
export function checkNodeArguments(args: readonly string[], known: readonly string[], flags: MaelstromFlags): string[] {
  return args.flatMap((arg) => {
    const prefix = DAMAGED_PREFIX.exec(arg)?.[0] ?? '';
    const [word] = arg.slice(prefix.length).split(/[=\s]/);
    const name = word!.replace(/\p{Pd}/gu, '-');
    const flag = known.includes(`--${name}`) ? `--${name}` : undefined;
    const hasOtherDash = /[^-\p{Z}\p{Cf}\s]/u.test(prefix) && /^[a-z]/i.test(name);
    if (hasOtherDash || (flag !== undefined && /[^-]/.test(prefix))) {
      const code = /[^-]/.exec(prefix)![0].codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0');
      throw new UsageError(
        `"${arg}" is not a flag, because it has the character U+${code} at its start. Retype it with plain hyphens${flag === undefined ? '' : `, as ${flag}`}.`,
      );
    }
    const passed = `the argument "${arg}" goes to the node and does not affect the test`;
    // Many nodes have a --verbose of their own, and the test is the same without ours.
    if (flag !== undefined && flag !== '--verbose')
      return `${passed}. If you meant the flag, write ${flag}, before any "--".`;
    if (flags.nemesis === undefined || !splitList(arg).some((one) => listNemesisNames().includes(one))) return [];
    return `${passed}. If you meant a fault, separate the faults of --nemesis with commas and no spaces.`;
  });
}
