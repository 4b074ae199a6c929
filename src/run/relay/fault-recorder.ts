import type { EventLine } from '../../history/event.js';
import { isOperatorKind } from '../../history/fault-kinds.js';
import type { MessageInfo } from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import type { KeyedFault } from './fault-decisions.js';

/** Writes the `fault` events of a history. */
export interface FaultRecorder {
  begin(plan: KeyedFault, options: unknown): void;
  /** `hits` is undefined if they were not counted. */
  end(plan: KeyedFault, hits?: number): void;
  missed(plan: KeyedFault, why?: string): void;
  /** Records a fault that affects only the message that triggered it. */
  fired(plan: KeyedFault, message: MessageInfo): void;
}

export function createFaultRecorder(record: (event: EventLine) => void): FaultRecorder {
  function missed(plan: KeyedFault, why = 'no node holds the role'): void {
    record({ v: 'fault', k: 'missed', fault: plan.number, why, body: describe(plan, plan.options) });
  }

  return {
    missed,
    begin: (plan, options) => record({ v: 'fault', k: 'begin', fault: plan.number, body: describe(plan, options) }),
    end(plan, hits) {
      const { whyMissed = 'it affected no packet, data or process' } = FAULTS[plan.fault]!;
      if (hits === 0) missed(plan, isOperatorKind(plan.fault) ? 'it did not succeed' : whyMissed);
      record({ v: 'fault', k: 'end', fault: plan.number, ...(hits && { body: JSON.stringify({ hits }) }) });
    },
    fired: (plan, message) =>
      record({ v: 'fault', k: 'strike', fault: plan.number, body: describe(plan, plan.options, message) }),
  };
}

function describe({ fault, entry }: KeyedFault, options: unknown, message?: MessageInfo): string {
  const at = message === undefined ? {} : { message: message.type, from: message.from, to: message.to };
  return JSON.stringify({ name: fault, ...at, options, entry });
}
