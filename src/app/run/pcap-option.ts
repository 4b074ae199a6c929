import { testbedOf } from '../../run/testbed.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ensureOutputFile } from '../reports/output-kinds.js';
import { UsageError } from '../usage-error.js';
import type { HostChoice } from './host-choice.js';

/** Throws UsageError unless the runs are one simulation with sockets, and the file can be written. */
export function ensurePcapPossible(
  file: string | undefined,
  runs: readonly { scenario: Scenario; hostChoice: HostChoice }[],
): void {
  if (file === undefined) return;
  const { scenario, hostChoice } = runs[0]!;
  if (runs.length > 1)
    throw new UsageError(
      (nameOf) => `${nameOf('--pcap')} writes the packets of one run, but there are ${runs.length}. Name one scenario.`,
    );
  if (hostChoice.kind !== 'sim')
    throw new UsageError(
      (nameOf) => `${nameOf('--pcap')} captures the simulator's network, so it requires ${nameOf('--sim')}.`,
    );
  if (!testbedOf(scenario).setup.hasPackets) throw noSocketsError(scenario.system);
  ensureOutputFile('--pcap', file, 'pcap');
}

export function noSocketsError(system: string): UsageError {
  return new UsageError(
    (nameOf) =>
      `${nameOf('--pcap')} has nothing to capture, because the nodes of ${system} use no sockets between machines. Only a system with "members" does. The history has the messages of nodes.`,
  );
}
