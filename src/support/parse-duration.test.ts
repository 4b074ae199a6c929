import { parseDuration } from './parse-duration.js';

test.each<[string, 's' | undefined, number | undefined]>([
  ['1.5h', undefined, 5400e9],
  ['2d', undefined, 172_800e9],
  ['105d', undefined, undefined],
  ['2', 's', 2e9],
  ['2ms', 's', 2e6],
  ['2', undefined, undefined],
  ['2w', 's', undefined],
])('parses %s with the default unit %s', (text, unit, ns) => expect(parseDuration(text, unit)).toBe(ns));
