/**
 * Recognizes common non-text file types by their first bytes. Returns a problem and a hint, or undefined if none
 * matches.
 */
export function detectBinary(bytes: Uint8Array): readonly [problem: string, hint: string] | undefined {
  const found = SIGNATURES.find(({ magic }) => magic.every((byte, k) => bytes[k] === byte));
  return found && [found.problem, found.hint];
}

const DECOMPRESS_HINT = 'decompress it first (only gzip is decompressed automatically)';
const SAVE_AS_TEXT_HINT = 'save it as plain text';
const PLAIN_TEXT_HINT = 'provide the text in a plain text file';

const SIGNATURES: readonly { magic: readonly number[]; problem: string; hint: string }[] = [
  { magic: [0x1f, 0x8b], problem: 'the file is compressed with gzip', hint: 'decompress it first' },
  { magic: [0x28, 0xb5, 0x2f, 0xfd], problem: 'the file is compressed with zstd', hint: DECOMPRESS_HINT },
  { magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a], problem: 'the file is compressed with xz', hint: DECOMPRESS_HINT },
  { magic: [0x42, 0x5a, 0x68], problem: 'the file is compressed with bzip2', hint: DECOMPRESS_HINT },
  {
    magic: [0x50, 0x4b, 3, 4],
    problem: 'the file is a zip archive, or a Word or Excel document',
    hint: 'extract it, or save it as plain text',
  },
  { magic: [0xd0, 0xcf, 0x11, 0xe0], problem: 'the file is a Word or Excel document', hint: SAVE_AS_TEXT_HINT },
  { magic: [...Buffer.from('{\\rtf')], problem: 'the file is an RTF document', hint: SAVE_AS_TEXT_HINT },
  { magic: [...Buffer.from('%PDF')], problem: 'the file is a PDF', hint: PLAIN_TEXT_HINT },
  { magic: [0x89, 0x50, 0x4e, 0x47], problem: 'the file is an image', hint: PLAIN_TEXT_HINT },
  { magic: [0xff, 0xd8, 0xff], problem: 'the file is an image', hint: PLAIN_TEXT_HINT },
  {
    magic: [...Buffer.from('JEPSEN')],
    problem: "the file is in Jepsen's binary format",
    hint: 'use the history.edn in the same directory',
  },
];
