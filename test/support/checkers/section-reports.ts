import { inTimeOrder, type MemberReport } from './member-histories.js';

/** The events of a critical section in a member's event file. */
export const writtenSection = (member: string, from: number, to: number, fields = {}): MemberReport[] => [
  [from, member, 'enter', fields],
  [to, member, 'leave', fields],
];

/** The line for leaving may be `delay` ms late. */
export const printedSection = (member: string, from: number, to: number, delay = 0, fields = {}): MemberReport[] => [
  [from, member, 'enter', fields, 0],
  [to, member, 'leave', fields, delay],
];

/** A client's transfer. */
export const transferCall = (member: string, from: number, to: number, ending = 'ok'): MemberReport[] => [
  [from, member, 'invoke', { do: 'transfer' }],
  [to, member, ending],
];

/** A printed section, for which a client asked at `asked`. */
export const servedSection = (member: string, asked: number, from: number, to: number, fields = {}) =>
  inTimeOrder(printedSection(member, from, to, 0, fields), transferCall(member, asked - 0.5, to + 0.5));
