/** What bytes are instead of a text, and what to do about it; undefined where nothing speaks against them. */
export function detectBinary(bytes: Uint8Array): readonly [problem: string, hint: string] | undefined {
  const found = SIGNATURES.find(({ magic }) => magic.every((byte, k) => bytes[k] === byte));
  return found && [found.problem, found.hint];
}

const DECOMPRESS_HINT = 'unpack it first; only gzip is unpacked here';
const PLAIN_TEXT_HINT = 'take the text itself, as a plain file';

const SIGNATURES: readonly { magic: readonly number[]; problem: string; hint: string }[] = [
  { magic: [0x1f, 0x8b], problem: 'this is packed by gzip', hint: 'unpack it first' },
  { magic: [0x28, 0xb5, 0x2f, 0xfd], problem: 'this is packed by zstd', hint: DECOMPRESS_HINT },
  { magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a], problem: 'this is packed by xz', hint: DECOMPRESS_HINT },
  { magic: [0x42, 0x5a, 0x68], problem: 'this is packed by bzip2', hint: DECOMPRESS_HINT },
  {
    magic: [0x50, 0x4b, 3, 4],
    problem: 'this is a zip archive, or a document of Word or Excel',
    hint: 'unpack it, or save it as plain text',
  },
  { magic: [0xd0, 0xcf, 0x11, 0xe0], problem: 'this is a document of Word or Excel', hint: 'save it as plain text' },
  { magic: [...Buffer.from('{\\rtf')], problem: 'this is a document in RTF', hint: 'save it as plain text' },
  { magic: [...Buffer.from('%PDF')], problem: 'this is a PDF', hint: PLAIN_TEXT_HINT },
  { magic: [0x89, 0x50, 0x4e, 0x47], problem: 'this is a picture', hint: PLAIN_TEXT_HINT },
  { magic: [0xff, 0xd8, 0xff], problem: 'this is a picture', hint: PLAIN_TEXT_HINT },
  {
    magic: [...Buffer.from('JEPSEN')],
    problem: "this is Jepsen's own binary file",
    hint: 'take the history.edn that stands beside it',
  },
];
