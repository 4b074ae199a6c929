import assert from 'node:assert';

export const always = {
  'no note is listed twice': ({ type, outcome, result }) => {
    if (type === 'notes' && outcome === 'ok') assert.equal(new Set(result.all).size, result.all.length);
  },
};
