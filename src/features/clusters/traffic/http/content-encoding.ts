import { brotliDecompressSync, constants, inflateRawSync, unzipSync, zstdDecompressSync } from 'node:zlib';

export interface DecompressionLimits {
  maxBytes: number;
  /** Whether the end of the body may be missing. */
  isPartial?: boolean;
}

/**
 * Undoes the codings that a Content-Encoding lists. Returns undefined if one is unknown or the body is damaged. The calls are
 * synchronous, because a simulated adapter has no thread pool.
 */
export function decompressHttpBody(
  body: Buffer,
  header: string,
  limits: DecompressionLimits,
): Buffer | 'too large' | undefined {
  let bytes: Buffer | undefined = body;
  try {
    for (const coding of header.toLowerCase().split(',').reverse()) bytes &&= undoCoding(bytes, coding.trim(), limits);
    return bytes;
  } catch (error) {
    return Object(error).code === 'ERR_BUFFER_TOO_LARGE' ? 'too large' : undefined;
  }
}

function undoCoding(bytes: Buffer, coding: string, { maxBytes, isPartial }: DecompressionLimits): Buffer | undefined {
  const optionsWith = (flush: number) => ({ maxOutputLength: maxBytes, ...(isPartial && { finishFlush: flush }) });
  switch (coding) {
    case 'identity':
      return bytes;
    case 'gzip':
    case 'x-gzip':
      return unzipSync(bytes, optionsWith(constants.Z_SYNC_FLUSH));
    case 'deflate':
      // Some servers leave out the header of zlib's format.
      return (hasZlibHeader(bytes) ? unzipSync : inflateRawSync)(bytes, optionsWith(constants.Z_SYNC_FLUSH));
    case 'br':
      return brotliDecompressSync(bytes, optionsWith(constants.BROTLI_OPERATION_FLUSH));
    case 'zstd':
      return zstdDecompressSync(bytes, optionsWith(constants.ZSTD_e_flush));
    default:
      return undefined;
  }
}

/** See section 2.2 of RFC 1950. */
const hasZlibHeader = (bytes: Buffer) => bytes.length >= 2 && bytes[0] % 16 === 8 && bytes.readUInt16BE() % 31 === 0;
