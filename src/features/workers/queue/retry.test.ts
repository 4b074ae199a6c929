import { JETSTREAM_ERROR, retryRequest } from './retry.js';

test.each([
  [JETSTREAM_ERROR.streamNotFound, 'lost'],
  [JETSTREAM_ERROR.noSuitablePeers, 'unavailable'],
  [JETSTREAM_ERROR.accountResourcesExceeded, 'full'],
  [JETSTREAM_ERROR.insufficientResources, 'full'],
])('a request that keeps failing with error %d ends as %s', async (err_code, kind) => {
  const fail = () => Promise.reject(Object.assign(new Error('planted'), { api_error: { err_code } }));
  const limits = { signal: new AbortController().signal, timeoutMs: 0 };
  await expect(retryRequest('read the job', fail, limits)).rejects.toMatchObject({ kind });
});
