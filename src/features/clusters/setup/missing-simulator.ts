import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import { findUnsupportedFault } from '../../../run/unsupported-faults.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import { whyNoSimulator } from '../../simulators/native/availability.js';
import { whyOnlySimulated } from '../members/requirements.js';
import { membersOf } from '../members/section.js';

/** Throws NotSimulableError, with the commands that work instead, if this machine cannot simulate the scenario's members. */
export function ensureMembersSimulable(scenario: Scenario): void {
  const { file, definition, isRecorded } = scenario;
  const members = membersOf(scenario)!;
  const why = whyNoSimulator();
  if (why === undefined) return;
  const format = (path: string) => quoteForSh(relative('', path));
  const lines = [`the member ${members.nodes[0]} cannot be simulated. ${why}`];
  if (!isRecorded && existsSync(file) && resolve(file) !== definition.file && !findUnsupportedFault('nats', scenario))
    lines.push('To run this scenario in real time:', `  npx touchstone run ${format(file)} --nats embedded`);
  if (whyOnlySimulated(members) === undefined)
    lines.push(
      'To test the system in real time:',
      `  npx touchstone conform ${definition.file === undefined ? definition.name : format(definition.file)}`,
    );
  throw new NotSimulableError(lines.join('\n'), false);
}
