import { createLazyJson } from '../../history/json/lazy-json.js';
import { decodeMessage, payloadBytes } from './envelope.js';

test.each([1, 2 ** 60, -(2 ** 53), 1e21, 0.5, [{ id: 2 ** 60 }]])(
  'an envelope with %j is decoded like its bytes',
  (id) => {
    const envelope = { src: 'n1', dest: 'c1', body: createLazyJson({ type: 'generate_ok', id }) };
    expect(decodeMessage(envelope)).toEqual(decodeMessage(payloadBytes(envelope)));
  },
);
