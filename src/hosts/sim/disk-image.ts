/** One copy of a simulated file, as pages. A hole takes no memory, and two copies share the pages that are equal. */

export const DISK_PAGE_BYTES = 4096;

/** Stands for every page to which only zeros were written, which is how some databases preallocate. It never changes. */
const ZERO_PAGE = new Uint8Array(DISK_PAGE_BYTES);

export interface DiskImage {
  length: number;
  /** The pages that were written, by number. Their bytes beyond `length` are zeros. */
  pages: Map<number, Uint8Array>;
  /** The pages that it has adopted, which other files share. They never change. */
  base?: ReadonlyMap<number, Uint8Array>;
}

/** A part of a file. */
export interface FileExtent {
  at: number;
  bytes: Uint8Array;
}

export const pageNumberOf = (offset: number) => Math.floor(offset / DISK_PAGE_BYTES);

/** `twin` is the other copy of the file, which must not change. */
export function writeImage(image: DiskImage, twin: DiskImage, at: number, bytes: Uint8Array): void {
  image.length = Math.max(image.length, at + bytes.length);
  for (let done = 0; done < bytes.length;) {
    const number = pageNumberOf(at + done);
    const start = (at + done) % DISK_PAGE_BYTES;
    const part = bytes.subarray(done, done + DISK_PAGE_BYTES - start);
    if (part.length === DISK_PAGE_BYTES && Buffer.compare(part, ZERO_PAGE) === 0) image.pages.set(number, ZERO_PAGE);
    else ownPage(image, twin, number).set(part, start);
    // The last page is not shared, because the next append would have to copy it again.
    if (number < pageNumberOf(image.length)) shareIfEqual(image, twin, number);
    done += part.length;
  }
}

export function resizeImage(image: DiskImage, twin: DiskImage, length: number): void {
  if (length < image.length) {
    for (const number of image.pages.keys()) if (number * DISK_PAGE_BYTES >= length) image.pages.delete(number);
    const last = pageNumberOf(length);
    if (image.pages.has(last)) ownPage(image, twin, last).fill(0, length % DISK_PAGE_BYTES);
  }
  image.length = length;
}

export function flipImageBit(image: DiskImage, twin: DiskImage, bit: number): void {
  const at = Math.floor(bit / 8);
  if (at < image.length) ownPage(image, twin, pageNumberOf(at))[at % DISK_PAGE_BYTES]! ^= 1 << (bit % 8);
}

/** Returns views of the pages in order. Everything between them is zeros. */
export function listExtents({ length, pages }: DiskImage): FileExtent[] {
  const extents: FileExtent[] = [];
  for (const [number, page] of pages) {
    const at = number * DISK_PAGE_BYTES;
    if (page !== ZERO_PAGE) extents.push({ at, bytes: page.subarray(0, length - at) });
  }
  return extents.sort((a, b) => a.at - b.at);
}

/** Returns a copy of a page, or undefined if the file ends before it. */
export function readPage({ length, pages }: DiskImage, number: number): FileExtent | undefined {
  const at = number * DISK_PAGE_BYTES;
  return at < length ? { at, bytes: (pages.get(number) ?? ZERO_PAGE).slice(0, length - at) } : undefined;
}

/** Returns a page that may be changed, after copying it if it was shared. */
function ownPage(image: DiskImage, twin: DiskImage, number: number): Uint8Array {
  const page = image.pages.get(number) ?? ZERO_PAGE;
  if (page !== ZERO_PAGE && page !== twin.pages.get(number) && page !== image.base?.get(number)) return page;
  const copy = page.slice();
  image.pages.set(number, copy);
  return copy;
}

function shareIfEqual(image: DiskImage, twin: DiskImage, number: number): void {
  const other = twin.pages.get(number);
  if (other !== undefined && Buffer.compare(other, image.pages.get(number)!) === 0) image.pages.set(number, other);
}
