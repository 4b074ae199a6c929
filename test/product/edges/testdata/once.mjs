import assert from 'node:assert';

export const always = {
  'each note has its ID': ({ type, args }) => {
    if (type === 'note') assert.equal(typeof args.ref, 'string');
  },
  'no note is listed twice': ({ type, outcome, result }) => {
    if (type === 'notes' && outcome === 'ok') assert.equal(new Set(result.all).size, result.all.length);
  },
};
