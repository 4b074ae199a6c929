import { sum } from '../../src/support/numbers.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { readRepositoryFile, repositoryFiles } from '../lint/source-files.js';
import { FIXED_PARTS, listSlices, listTestFiles, readJobTable } from './job-table.js';
import { listJobs } from './list-jobs.js';
import { listPropertyTests, PROPERTY_FOLDERS, SHARED_CHECKER_TESTS } from './named-properties.js';
import { MAX_JOB_SECONDS, MAX_SLICE_SECONDS } from './pack-slices.js';

// "npm run slices -- update" corrects the table after a job was added, renamed or deleted.
const rows = readJobTable(PACKAGE_ROOT);
const slices = listSlices(rows);

test('the fixed part and the slices together hold every test file once', () => {
  // The tests of the templates run in the projects that test/product/templates creates.
  const files = repositoryFiles().filter((file) => file.endsWith('.test.ts') && !file.startsWith('examples/'));
  expect([...FIXED_PARTS, ...slices].flatMap((part) => listTestFiles(PACKAGE_ROOT, [part])).sort()).toEqual(files);
});

test('every campaign and check has one row outside npm test, and every row has a job', () => {
  const jobs = listJobs();
  const others = jobs.filter((job) => !job.endsWith('.test.ts'));
  const countRows = (job: string) => rows.filter((row) => row.job === job && row.part !== 'fast').length;
  expect(others.filter((job) => countRows(job) !== 1)).toEqual([]);
  expect(rows.filter(({ job }) => !jobs.includes(job))).toEqual([]);
});

test('the slices are numbered from 1, and .ci/slice names one', () => {
  expect(slices).toEqual(slices.map((_, i) => String(i + 1)));
  expect(slices).toContain(readRepositoryFile('.ci/slice').trim());
});

test('the core tests run on every commit', () => {
  const files = listTestFiles(PACKAGE_ROOT, slices);
  expect(files.filter((file) => file.startsWith('test/contracts/core/'))).toEqual([]);
});

test.each(Object.keys(PROPERTY_FOLDERS))('the tests of %s run on every commit', (property) => {
  expect(listPropertyTests(PACKAGE_ROOT, property, slices)).toEqual([]);
  expect(listPropertyTests(PACKAGE_ROOT, property).length).toBeGreaterThan(SHARED_CHECKER_TESTS.length);
});

test('no slice and no job exceeds its limit', () => {
  const costOf = (slice: string) => sum(rows.map(({ part, cpuSeconds }) => (part === slice ? cpuSeconds : 0)));
  expect(slices.filter((slice) => costOf(slice) > MAX_SLICE_SECONDS)).toEqual([]);
  expect(rows.filter(({ cpuSeconds }) => cpuSeconds > MAX_JOB_SECONDS)).toEqual([]);
});
