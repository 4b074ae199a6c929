import { createRequire } from 'node:module';
import type * as Iced from 'iced-x86';
import { HOT_LOOP_FUNCTION } from './locks.js';

/** The kinds of links/native/README.md. */
export const INSTRUCTION_KINDS = {
  cpuid: 1,
  random: 2,
  timestamp: 3,
  rdpid: 4,
  stall: 5,
  pause: 6,
  hotLoop: 7,
  interpreter: 10,
} as const;

export interface FoundInstruction {
  address: number;
  kind: number;
  length: number;
  /** The lock function that it calls. */
  callee: string | undefined;
}

type LockTargets = ReadonlyMap<number, string>;

const LOCK = 0xf0;
const ESCAPE = 0x0f;
const CALL = 0xe8;
const JUMP = 0xe9;

/** Loaded on demand, because most commands decode nothing. */
let iced: typeof Iced;

/** Returns the instructions of a function that the link can replace. Returns none if its bytes are not all code. */
export function findInstructions(code: Buffer, address: number, locks: LockTargets): FoundInstruction[] {
  if (!isWorthDecoding(code, address, locks)) return [];
  iced ??= createRequire(import.meta.url)('iced-x86');
  const { FlowControl } = iced;
  const decoder = new iced.Decoder(64, code, iced.DecoderOptions.None);
  const instruction = new iced.Instruction();
  const found: FoundInstruction[] = [];
  try {
    // Assembly code may keep a table after its last instruction, so decoding ends where no branch leads further.
    for (let at = 0, reach = 0; at <= reach && at < code.length;) {
      decoder.decodeOut(instruction);
      if (instruction.isInvalid) return [];
      const { length, flowControl: flow } = instruction;
      const callee = calleeAt(code, at, address, locks);
      const kind = callee === undefined ? classify(instruction, code[at]!) : kindOfCall(callee);
      if (kind !== undefined) found.push({ address: address + at, kind, length, callee });
      at += length;
      if (flow === FlowControl.IndirectBranch) reach = code.length;
      if (flow === FlowControl.ConditionalBranch || flow === FlowControl.UnconditionalBranch) {
        const target = Number(instruction.nearBranchTarget);
        if (target < code.length) reach = Math.max(reach, target);
      }
      if (flow !== FlowControl.Return && flow !== FlowControl.UnconditionalBranch) reach = Math.max(reach, at);
    }
    return found;
  } finally {
    instruction.free();
    decoder.free();
  }
}

function kindOfCall(callee: string): number {
  return HOT_LOOP_FUNCTION.test(callee) ? INSTRUCTION_KINDS.hotLoop : INSTRUCTION_KINDS.stall;
}

function classify({ mnemonic }: Iced.Instruction, firstByte: number): number | undefined {
  const { Mnemonic } = iced;
  switch (mnemonic) {
    case Mnemonic.Cpuid:
      return INSTRUCTION_KINDS.cpuid;
    case Mnemonic.Rdrand:
    case Mnemonic.Rdseed:
      return INSTRUCTION_KINDS.random;
    case Mnemonic.Rdtsc:
    case Mnemonic.Rdtscp:
      return INSTRUCTION_KINDS.timestamp;
    case Mnemonic.Pause:
      return INSTRUCTION_KINDS.pause;
    case Mnemonic.Rdpid:
      return INSTRUCTION_KINDS.rdpid;
    case Mnemonic.Cmpxchg:
    case Mnemonic.Cmpxchg16b:
    case Mnemonic.Xadd:
      return firstByte === LOCK ? INSTRUCTION_KINDS.stall : undefined;
    default:
      return undefined;
  }
}

/**
 * Returns the lock function that a `call rel32`, `jmp rel32` or `call [rip+disp32]` at this position would reach. Unoptimized
 * Rust first loads the function's address with `mov rax, [rip+disp32]`, which counts as the call.
 */
function calleeAt(code: Buffer, at: number, address: number, locks: LockTargets): string | undefined {
  let end: number;
  if (code[at] === CALL || code[at] === JUMP) end = at + 5;
  else if (code[at] === 0xff && code[at + 1] === 0x15) end = at + 6;
  else if (code[at] === 0x48 && code[at + 1] === 0x8b && code[at + 2] === 0x05) end = at + 7;
  else return undefined;
  return end > code.length ? undefined : locks.get(address + end + code.readInt32LE(end - 4));
}

/** The byte after ESCAPE in cpuid, rdtsc, the group of rdrand, cmpxchg and xadd. */
const OPCODES = new Set([0xa2, 0x31, 0xc7, 0xb0, 0xb1, 0xc0, 0xc1]);

/** Decoding is slow, and most functions do not even contain the bytes of a wanted instruction. */
function isWorthDecoding(code: Buffer, address: number, locks: LockTargets): boolean {
  for (let at = 0; at < code.length - 1; at++) {
    const isPause = code[at] === 0xf3 && code[at + 1] === 0x90;
    if (isPause) return true;
    if (code[at] === ESCAPE) {
      const isRdtscp = code[at + 1] === 0x01 && code[at + 2] === 0xf9;
      if (isRdtscp || OPCODES.has(code[at + 1]!)) return true;
    } else if (calleeAt(code, at, address, locks) !== undefined) return true;
  }
  return false;
}
