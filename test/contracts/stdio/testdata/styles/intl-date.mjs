import assert from 'node:assert';
import { serve } from '../kit.cjs';

const years = new Intl.DateTimeFormat('en', { year: 'numeric' });
assert.equal(years.format(), years.format(new Date()));
assert.deepEqual(years.formatToParts(), years.formatToParts(new Date()));
serve();
