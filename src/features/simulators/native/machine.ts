import { constants } from 'node:os';
import { payloadBytes } from '../../../hosts/node-api/envelope.js';
import { hintAtStdio, LOGIN_HINT } from '../../../hosts/stdio/transport-hints.js';
import { addIfAbsent } from '../../../support/collections.js';
import { findSharedCore } from '../../../support/processes/shared-core.js';
import { type Frame, integerArgument } from '../lockstep/frames.js';
import type { LinkedNode, LinkKind, LinkTransport } from '../lockstep/link-kind.js';
import type { ProcessEnd } from '../lockstep/monitor.js';
import { createFrameTransport, createStdioTransport } from '../lockstep/transports.js';
import { listBounds } from './bounds.js';
import { describeStack } from './code/stacks.js';
import { restoreExtendedAttributes } from './extended-attributes.js';
import { findFatalLookup, type HiddenLookup } from './hidden-files.js';
import { listInodeRecords, noteInode } from './inode-numbers.js';
import { isInUserCache, leftoversOf, listLostFiles } from './leftovers.js';
import type { NodeBroker } from './node-broker.js';
import type { FileUse, NativeServer } from './program.js';
import { createQuestionHandler, type QuestionHandler } from './questions.js';
import { refuseNatively } from './refusals.js';
import { listMachineSettings } from './settings.js';
import { createMachineSockets } from './sockets.js';
import { planStartup, type Startup } from './startup.js';

/** What the native link adds to the lockstep protocol. See links/native/README.md. */

/** A program that runs this many ns after a missing call has found another way. */
const ABSENT_CALL_WINDOW = 50e6;

/** A node under the native link. */
export function createNativeKind(node: LinkedNode): LinkKind {
  return createMachine(node, (broker) => (broker ? createBrokerTransport(node, broker) : createStdioTransport(node)));
}

/** A member of a cluster, or its adapter. */
export function createServerKind(node: LinkedNode, server: NativeServer): LinkKind {
  const { output } = node;
  const machine = createMachine(node, () => ({
    ...createFrameTransport(node),
    readStdout({ payload }) {
      if (server.onStdout) server.onStdout(payload);
      else output.print(payload.toString(), server.onTerminalOutput !== undefined);
      server.onTerminalOutput?.(payload);
    },
  }));
  return {
    ...machine,
    boot: (seed, stalls, dataFolder) =>
      machine.boot(seed, server.canStall ? stalls : { ...stalls!, listed: [] }, dataFolder),
    answer(question) {
      const [, topic, use] = question.words;
      if (topic === 'code') server.onCode?.(question.payload.toString());
      // The kernel opens the dynamic loader without a call.
      if (topic === 'code') server.onLookup?.(question.payload.toString(), 'find');
      if (topic !== 'lookup') return machine.answer(question);
      server.onLookup!(question.payload.toString(), use as FileUse);
      return { payload: Buffer.alloc(0) };
    },
    applyFrame(frame) {
      if (frame.words[0] === 'output') server.onOutput?.(integerArgument(frame, 1), frame.payload);
      else machine.applyFrame(frame);
    },
  };
}

/** The program's own NATS client connects to a simulated broker. */
function createBrokerTransport({ output }: LinkedNode, broker: NodeBroker): LinkTransport {
  return {
    deliver: (delivery, payload) => broker.deliver(delivery, payloadBytes(payload)),
    readStdout: (frame) => output.print(output.decode(frame)),
    explainMissingReply(hasFailed) {
      if (broker.hasSubscribed()) return undefined;
      return broker.hasRefusedLogin() ? LOGIN_HINT : hintAtStdio(hasFailed, output.log.tail());
    },
  };
}

function createMachine(
  node: LinkedNode,
  createTransport: (broker: NodeBroker | undefined) => LinkTransport,
): Required<LinkKind> {
  const { command, context, output, interrupt } = node;
  const sockets = createMachineSockets(command, context);
  let questions: QuestionHandler;
  let startup: Startup | undefined;
  let absent: { name: string; program: string; time: number } | undefined;
  const leftovers = leftoversOf(context.disk);
  const lookups: HiddenLookup[] = [];
  /** By signal. The stack of a long computation has 0. */
  const stacks = new Map<number, string>();

  /** The end of the link itself is never evidence against the program. */
  function refuseEnd({ hang, signal, code }: ProcessEnd): Error {
    const tail = output.collectTail();
    return hang === undefined
      ? refuseNatively(command, 'internal', `its link ended with ${signal ?? `code ${code}`}`, tail)
      : refuseNatively(command, 'hang', hang + describeStack(stacks.get(0)), tail);
  }

  function noteAbsentCall(name: string, program: string): void {
    // Node.js tries io_uring for every event loop and works without it, so that explains no failure.
    if (name !== 'io_uring_setup' || !/^node(js)?$/.test(program)) absent = { name, program, time: context.now() };
  }

  function noteLookup(frame: Frame): void {
    const path = frame.payload.toString();
    const followsCrash = [...stacks.keys()].some((signal) => signal !== 0);
    if (addIfAbsent(leftovers.hiddenFiles, path))
      lookups.push({ path, program: frame.words[1]!, time: integerArgument(frame, 2), followsCrash });
  }

  function noteVolatileFile(path: string): void {
    if (!isInUserCache(path, { ...command.environment, ...command.server?.variables })) leftovers.volatileFile = path;
  }

  function notePipe(path: string, mode: number): void {
    if (mode === 0) leftovers.pipes.delete(path);
    else leftovers.pipes.set(path, mode);
  }

  return {
    transport: createTransport(sockets.broker),
    stallsThreads: true,
    boot(seed, stalls, dataFolder) {
      restoreExtendedAttributes(dataFolder, context.disk);
      sockets.attach(interrupt);
      const lost = leftovers.volatileFile;
      if (lost !== undefined) throw refuseNatively(command, 'volatile', lost);
      questions = createQuestionHandler(seed, stalls!, context.isHealed, command.server?.stallsBriefly);
      const lostFiles = listLostFiles(leftovers);
      const settings = listMachineSettings({
        server: command.server,
        node: context.node,
        program: command.native!.program,
        environment: command.environment,
        lostFiles,
        pipes: leftovers.pipes,
        epoch: context.clock.epoch,
        // A machine's own name comes first in /etc/hosts, and wins over an alias.
        addresses: {
          ...context.network.layout.addresses,
          ...context.network.layout.aliases,
          ...context.network.layout.addresses,
        },
        hasNameServer: context.network.layout.hasNameServer,
        natsVariables: sockets.broker?.variables,
      });
      const { sharesStartup, timerSlack = 0 } = command.server ?? {};
      const inodes = listInodeRecords(context.disk);
      // A restored program would skip the calls in which it looks for a lost file.
      if (sharesStartup) startup = planStartup(node, settings, inodes, lostFiles.length === 0);
      const realCore = findSharedCore();
      const records = [
        ...settings,
        ...(startup?.records ?? []),
        ...inodes,
        `seed=${seed}`,
        `slack=${timerSlack}`,
        ...listBounds(),
        ...(realCore === undefined ? [] : [`real-core=${realCore}`]),
        ...questions.stallCalls.map((name) => `stall=${name}`),
      ];
      return Buffer.from(`${records.join('\0')}\0`);
    },
    answer(question) {
      const topic = question.words[1];
      if (topic === 'port' || topic === 'acknowledged') return { payload: sockets.answer(question) };
      if (topic === 'disk') return { payload: Buffer.from(context.disk.hasFailedSync() ? 'failed' : '') };
      return startup?.answer(question) ?? questions.answer(question);
    },
    applyFrame(frame) {
      const [word, name] = frame.words;
      if (word === 'volatile') noteVolatileFile(frame.payload.toString());
      else if (word === 'stack') stacks.set(Number(name), frame.payload.toString());
      else if (word === 'scratch') leftovers.scratchFiles.add(frame.payload.toString());
      else if (word === 'pipe') notePipe(frame.payload.toString(), integerArgument(frame, 1));
      else if (word === 'inode') noteInode(context.disk, frame);
      else if (word === 'hidden') noteLookup(frame);
      else if (word === 'absent') noteAbsentCall(name!, frame.words[2]!);
      else sockets.apply(frame);
    },
    refuse: (frame) => refuseNatively(command, frame.words[1] ?? '', output.decode(frame), '', frame.words[2]),
    refuseUnlinked: refuseEnd,
    refuseEnd,
    explainExit(code) {
      const [name, signal] = Object.entries(constants.signals).find(([, number]) => code === 128 + number) ?? [];
      return signal !== undefined && stacks.has(signal) ? `Killed by ${name}${describeStack(stacks.get(signal))}` : '';
    },
    reviewExit(hasFailed, outputTail) {
      sockets.refuseMissingService();
      if (!hasFailed) return;
      if (absent !== undefined && context.now() - absent.time <= ABSENT_CALL_WINDOW)
        throw refuseNatively(command, 'absent', absent.name, outputTail, absent.program);
      const lookup = findFatalLookup(lookups, context.clock.monotonic(), outputTail);
      if (lookup !== undefined) throw refuseNatively(command, 'hidden', lookup.path, outputTail, lookup.program);
    },
    finishStartup: () => startup?.finish(),
    end() {
      leftovers.endedAt = context.now();
      if (context.isHealed()) sockets.refuseMissingService();
    },
  };
}
