import { FaultError, type FaultTargets } from '../../../system/faults/fault.js';
import type { OutsideAction, OutsideFault } from './outside-plan.js';

/** The faults that act on a system outside the run, through the commands and proxies of a scenario's `outside`. */

export const NO_CONNECTION = 'it affected no connection';

export const outsideCommand = createOutsideFault(
  'command',
  'runs the "begin" command of a fault under outside.faults, and its "end" command when the fault ends',
);

export const proxyCut = createOutsideFault(
  'cut',
  'resets the open connections of a proxy under outside.proxies, and every new one until the fault ends',
);

export const proxyStall = createOutsideFault(
  'stall',
  'holds the data that passes through a proxy under outside.proxies, in both directions, until the fault ends',
);

export function createOutsideFault(kind: OutsideAction['kind'], says: string): OutsideFault<OutsideAction> {
  const section = kind === 'command' ? 'faults' : 'proxies';

  function definedNames({ outside }: FaultTargets): readonly string[] {
    const names = outside?.[section] ?? [];
    if (names.length === 0) throw new FaultError(`"${kind}" needs an entry under outside.${section}`, [kind]);
    return names;
  }

  return {
    name: kind,
    says,
    schema: { title: 'name', type: 'string', examples: [kind === 'command' ? 'db-crash' : 'db'] },
    lasting: true,
    resolve(value, siblings, targets) {
      const name = value as string;
      const known = definedNames(targets);
      if (known.includes(name)) return { kind, name, ...siblings };
      const message = `outside.${section} has no "${name}"; expected one of ${known.join(', ')}`;
      throw new FaultError(message, [kind], { name, known });
    },
    sample(targets, random) {
      const names = definedNames(targets);
      return { [kind]: names[Math.floor(random('name') * names.length)] };
    },
    decide: () => undefined,
    whyMissed: NO_CONNECTION,
    actsOutside: true,
    outside: (action) => action,
  };
}
