import { type ElfFunction, type ElfSection, readCString, readFunctionSymbols, readWord64 } from './elf.js';

/** Returns the functions of a file. A code section may also hold data, as in OpenSSL, so only these are decoded. */
export function listElfFunctions(sections: readonly ElfSection[]): ElfFunction[] {
  const byAddress = new Map<number, ElfFunction>();
  for (const read of [readUnwindTable, readFunctionSymbols, readGoTable]) {
    for (const found of read(sections)) {
      const known = byAddress.get(found.address);
      if (known !== undefined) known.name ||= found.name;
      else if (found.size > 0) byAddress.set(found.address, found);
    }
  }
  return [...byAddress.values()];
}

/** The encoding of addresses that compilers use: 32 bits, relative to the field. */
const RELATIVE_32_BITS = 0x1b;

/** Reads .eh_frame, which even a stripped file has. See "Exception Frames" in the Linux Standard Base. */
function* readUnwindTable(sections: readonly ElfSection[]): Generator<ElfFunction> {
  const section = sections.find(({ name }) => name === '.eh_frame');
  if (section === undefined) return;
  const { bytes, address } = section;
  const encodings = new Map<number, number | undefined>();
  for (let at = 0; at + 16 <= bytes.length && bytes.readUInt32LE(at) > 0; at += 4 + bytes.readUInt32LE(at)) {
    const distanceToCommon = bytes.readUInt32LE(at + 4);
    if (distanceToCommon === 0) encodings.set(at, readAddressEncoding(bytes.subarray(at)));
    else if (encodings.get(at + 4 - distanceToCommon) === RELATIVE_32_BITS)
      yield { name: '', address: address + at + 8 + bytes.readInt32LE(at + 8), size: bytes.readUInt32LE(at + 12) };
  }
}

/** Returns undefined for an unusual common entry, such as a signal frame's, which starts before its first instruction. */
function readAddressEncoding(entry: Buffer): number | undefined {
  const augmentation = readCString(entry, 9);
  // Two alignments and a register, of one byte each, lie between the string and the length of its data.
  const lengthAt = 9 + augmentation.length + 1 + 3;
  return /^zP?L?R$/.test(augmentation) ? entry[lengthAt + entry[lengthAt]!] : undefined;
}

/** The magic numbers of Go 1.18 and of Go 1.20 and later. */
const GO_TABLE_VERSIONS = [0xfffffff0, 0xfffffff1];
/** The offset of `text` in `moduledata`. */
const GO_MODULE_TEXT = 176;

/** Go has no .eh_frame, but a table of its own. See `pcHeader` and `moduledata` in its runtime/symtab.go. */
function* readGoTable(sections: readonly ElfSection[]): Generator<ElfFunction> {
  const table = sections.find(({ name }) => name.endsWith('.gopclntab'))?.bytes;
  if (table === undefined || !GO_TABLE_VERSIONS.includes(table.readUInt32LE(0))) return;
  const module = sections.find(({ name }) => name === '.go.module')?.bytes;
  const text = module === undefined ? readWord64(table, 24) : readWord64(module, GO_MODULE_TEXT);
  if (text === 0) return;
  const names = table.subarray(readWord64(table, 32));
  const entries = table.subarray(readWord64(table, 64));
  for (let at = 0; at < 8 * readWord64(table, 8); at += 8) {
    const start = entries.readUInt32LE(at);
    const details = entries.readUInt32LE(at + 4);
    const end = entries.readUInt32LE(at + 8);
    yield { name: readCString(names, entries.readUInt32LE(details + 4)), address: text + start, size: end - start };
  }
}
