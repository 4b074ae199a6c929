import { readFileSync } from 'node:fs';
import { readElfSections } from './elf.js';
import { listElfFunctions } from './functions.js';
import { nameStallPlaces, type StallPlace } from './places.js';

/** Shrinking repeats a crash hundreds of times. */
const places = new Map<string, StallPlace | undefined>();

/** Returns " at PLACE" for the payload of a `stack` frame, preferring the program's own code, or ''. */
export function describeStack(stack = ''): string {
  const lines = stack.split('\n').filter(Boolean);
  const placeOf = (line: string) => places.getOrInsertComputed(line, () => findPlace(line));
  const line = lines.find((one) => placeOf(one)?.isLibrary === false) ?? lines[0];
  const place = line && placeOf(line);
  if (!place) return '';
  return line === lines[0] ? ` at ${place.at}` : `, probably in a call at ${place.at}`;
}

function findPlace(line: string): StallPlace | undefined {
  const offset = Number.parseInt(line, 10);
  const path = line.slice(line.indexOf(' ') + 1);
  const sections = readElfSections(readFileSync(path));
  const section = sections.find((one) => one.isCode && one.offset <= offset && offset < one.offset + one.bytes.length);
  if (section === undefined) return undefined;
  const address = offset - section.offset + section.address;
  const owner = listElfFunctions(sections).find((one) => one.address <= address && address < one.address + one.size);
  return owner && nameStallPlaces(path, [{ address, owner }], true)[0];
}
