/** Reads the tables of an ELF file for x86-64. See elf(5). A damaged table causes a RangeError. */

export interface ElfSection {
  name: string;
  type: number;
  isCode: boolean;
  address: number;
  offset: number;
  bytes: Buffer;
  /** The index of the section that holds this one's strings or symbols. */
  link: number;
  entrySize: number;
}

export interface ElfFunction {
  /** The mangled name, or '' if the file has none. */
  name: string;
  address: number;
  size: number;
}

const SECTION_TYPES = { symbols: 2, relocations: 4, noBits: 8, dynamicSymbols: 11 };
const MACHINE_X86_64 = 62;
const EXECUTABLE_FLAG = 4;
const FUNCTION_SYMBOL = 2;
const SECTION_BYTES = 64;
const SYMBOL_BYTES = 24;
const RELOCATION_BYTES = 24;

/** Returns no sections for a file of another format. */
export function readElfSections(file: Buffer): ElfSection[] {
  if (file.toString('latin1', 0, 5) !== '\x7fELF\x02' || file.readUInt16LE(18) !== MACHINE_X86_64) return [];
  const headerOf = (index: number) => file.subarray(readWord64(file, 40) + index * SECTION_BYTES);
  const names = file.subarray(readWord64(headerOf(file.readUInt16LE(62)), 24));
  return Array.from({ length: file.readUInt16LE(60) }, (_, index) => {
    const header = headerOf(index);
    const type = header.readUInt32LE(4);
    const offset = readWord64(header, 24);
    return {
      name: readCString(names, header.readUInt32LE(0)),
      type,
      isCode: (header.readUInt32LE(8) & EXECUTABLE_FLAG) !== 0,
      address: readWord64(header, 16),
      offset,
      bytes: file.subarray(offset, type === SECTION_TYPES.noBits ? offset : offset + readWord64(header, 32)),
      link: header.readUInt32LE(40),
      entrySize: readWord64(header, 56),
    };
  });
}

export function* readFunctionSymbols(sections: readonly ElfSection[]): Generator<ElfFunction> {
  for (const { type, bytes, link } of sections) {
    if (type !== SECTION_TYPES.symbols && type !== SECTION_TYPES.dynamicSymbols) continue;
    for (let at = 0; at < bytes.length; at += SYMBOL_BYTES) {
      if ((bytes[at + 4]! & 0xf) !== FUNCTION_SYMBOL) continue;
      const name = readCString(sections[link]!.bytes, bytes.readUInt32LE(at));
      yield { name, address: readWord64(bytes, at + 8), size: readWord64(bytes, at + 16) };
    }
  }
}

/** Yields the pointers that the loader fills in. The target is the name of a symbol, or an address in this file. */
export function* readRelocations(
  sections: readonly ElfSection[],
): Generator<{ slot: number; target: string | number }> {
  for (const { type, bytes, link } of sections) {
    if (type !== SECTION_TYPES.relocations) continue;
    const symbols = sections[link]!;
    const nameOf = (index: number) =>
      readCString(sections[symbols.link]!.bytes, symbols.bytes.readUInt32LE(index * SYMBOL_BYTES));
    for (let at = 0; at < bytes.length; at += RELOCATION_BYTES) {
      const symbol = bytes.readUInt32LE(at + 12);
      yield { slot: readWord64(bytes, at), target: symbol === 0 ? readWord64(bytes, at + 16) : nameOf(symbol) };
    }
  }
}

export function readWord64(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
}

export function readCString(bytes: Buffer, at: number): string {
  return bytes.toString('utf8', at, bytes.indexOf(0, at));
}
