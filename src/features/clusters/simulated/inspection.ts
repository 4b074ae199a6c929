import { ADAPTER_NAME } from '../../../history/event.js';
import type { ExitStatus } from '../../../hosts/host.js';
import { splitStamp } from '../../../hosts/sim/stamped-log.js';
import type { MachineSimulator } from '../../simulators/machine-simulator.js';
import type { Inspection, InspectionRequest } from '../adapter/api/inspection.js';
import { fillDisk, freezeDisk, readDisk } from './disk-copy.js';
import { createExitListener } from './install.js';
import type { SimulatedMember } from './member.js';
import { createCommandProgram, type MemberSetup } from './programs.js';

/**
 * Runs a user's command in a cluster whose run has been stopped halfway. The members must keep running to answer it, so they
 * would soon leave the state that the user asks about. Their packets to each other are therefore held, and the clients stop.
 */

/** In ns. A server answers from its own state well within this time, and few time out in it. */
const HOLD_TIME = 200e6;
export const INSPECTION_TIMEOUT = 30e9;
/** No member can have this name. */
const MACHINE = 'exec.local';
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;

/** The run cannot continue afterwards. Throws TemplateError or NotSimulableError. */
export function inspectCluster(
  simulator: MachineSimulator,
  members: readonly SimulatedMember[],
  setups: readonly MemberSetup[],
  { command, on }: InspectionRequest,
): Inspection {
  const { network } = simulator;
  const setup = setups.find(({ scope }) => scope.member.name === on) ?? setups[0]!;
  const unavailable = members.flatMap(({ name, hasProcess, isPaused }): Inspection['unavailable'] =>
    !hasProcess() ? [{ name, state: 'down' }] : isPaused() ? [{ name, state: 'paused' }] : [],
  );
  const stdout: Buffer[] = [];
  let stdoutBytes = 0;
  const group = on === undefined ? { command } : setup.group;
  const program = createCommandProgram(
    command,
    { ...setup, group },
    {
      onStdout(bytes) {
        stdoutBytes += bytes.length;
        stdout.push(Buffer.from(bytes));
      },
    },
  );
  let status: ExitStatus | undefined;
  simulator.replaceListener(createExitListener(MACHINE, (exit) => (status = exit)));
  simulator.endStalls?.();
  simulator.pause(ADAPTER_NAME, 1, true);
  network.addGuest(MACHINE, on ?? ADAPTER_NAME);
  if (on !== undefined) {
    const { disk, clock, latestCode } = simulator.machineOf(on);
    latestCode?.flushMappings?.();
    const copy = freezeDisk(readDisk(disk));
    fillDisk(simulator.machineOf(MACHINE).disk, copy, clock.epoch + Math.floor(simulator.now() / 1e9));
  }

  const partition = network.listCuts();
  const names = members.map(({ name }) => name);
  const fromClients = names.map((name) => [ADAPTER_NAME, name] as const);
  const amongMembers = names.flatMap((from) => names.flatMap((to) => (from === to ? [] : [[from, to] as const])));
  let hasReleasedMembers = false;
  let hasTimedOut = false;
  network.cut([...fromClients, ...amongMembers]);
  simulator.schedule(simulator.now() + HOLD_TIME, () => {
    hasReleasedMembers = true;
    network.cut([...fromClients, ...partition]);
  });
  simulator.schedule(simulator.now() + INSPECTION_TIMEOUT, () => (hasTimedOut = true));
  simulator.start(MACHINE, 1, program);
  simulator.run(() => status !== undefined || hasTimedOut || stdoutBytes > MAX_OUTPUT_BYTES);
  simulator.close();

  const log = simulator.output.find(({ node }) => node === MACHINE)?.text ?? '';
  return {
    stdout: Buffer.concat(stdout).toString(),
    stderr: log.replace(/^.*$/gm, (line) => splitStamp(line).text),
    code: status?.code ?? undefined,
    hasReleasedMembers,
    unavailable,
  };
}
