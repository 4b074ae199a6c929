/** `RegExp.escape` for code that the report's page includes, because the oldest browsers that it supports lack that method. */
export const escapeRegExp = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
