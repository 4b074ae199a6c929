/**
 * Finds CPython's table of bytecode handlers, through which the link counts bytecodes. A stripped interpreter has no symbol for
 * it. It is the array of 256 pointers to many handlers that the interpreter's loop refers to most often.
 */

import { type ElfSection, readFunctionSymbols, readRelocations, readWord64 } from './elf.js';

const OPCODE_COUNT = 256;
/** A build with the JIT compiler has a second table for recording traces, in which nearly all opcodes share one handler. */
const MIN_HANDLERS = 64;
const POINTER_BYTES = 8;
/** The second dispatches in an interpreter that is built with tail calls. */
const LOOP_FUNCTION = /^(_PyEval_EvalFrameDefault|_TAIL_CALL_start_frame)/;
/** The link calls this to find a thread's line. */
const RUN_FUNCTION = 'PyRun_SimpleStringFlags';

/** Returns the offset of RUN_FUNCTION in the file, and the distance from there to the table in memory. */
export function findInterpreter(
  sections: readonly ElfSection[],
): { offset: number; tableDistance: number } | undefined {
  const functions = [...readFunctionSymbols(sections)].filter(({ size }) => size > 0);
  const run = functions.find(({ name }) => name === RUN_FUNCTION);
  if (run === undefined) return undefined;
  const sectionAt = (at: number, size = 1) =>
    sections.find(({ address, bytes }) => address > 0 && address <= at && at + size <= address + bytes.length);
  const relocated = new Map(Array.from(readRelocations(sections), ({ slot, target }) => [slot, target]));

  function isTable(start: number): boolean {
    const section = start % POINTER_BYTES === 0 && sectionAt(start, OPCODE_COUNT * POINTER_BYTES);
    if (!section) return false;
    const handlers = new Set<number>();
    for (let slot = start; slot < start + OPCODE_COUNT * POINTER_BYTES; slot += POINTER_BYTES) {
      const target = relocated.get(slot) ?? readWord64(section.bytes, slot - section.address);
      if (typeof target === 'string' || !sectionAt(target)?.isCode) return false;
      handlers.add(target);
    }
    return handlers.size >= MIN_HANDLERS;
  }

  const references = new Map<number, number>();
  for (const { address, size } of functions.filter(({ name }) => LOOP_FUNCTION.test(name))) {
    const section = sectionAt(address, size);
    for (let at = address; section !== undefined && at + 4 <= address + size; at++) {
      // An operand is absolute, or relative to the end of its instruction.
      const operand = section.bytes.readInt32LE(at - section.address);
      for (const table of [operand, at + 4 + operand].filter(isTable))
        references.set(table, (references.get(table) ?? 0) + 1);
    }
  }
  const [table] = [...references].sort((a, b) => b[1] - a[1])[0] ?? [];
  const code = sectionAt(run.address);
  if (table === undefined || code === undefined) return undefined;
  return { offset: run.address - code.address + code.offset, tableDistance: table - run.address };
}
