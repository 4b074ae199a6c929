/**
 * The connection of a `serve` program on NATS. It has the timing of the stand-in for the package `nats`, but loads no client. In a
 * hosted link, messages also stay objects, which are copied when they are sent and received. In a process they are serialized, so
 * comparing the two kinds of run shows that the copies are faithful.
 */
import type { BatchLine } from '../../src/features/simulators/lockstep/hosted/link-api.js';
import { ID_PATTERN } from '../../src/history/event.js';
import { createLazyJson } from '../../src/history/json/lazy-json.js';
import { decodeMessage, payloadSize, payloadText } from '../../src/hosts/node-api/envelope.js';
import { BATCH_DEST, createBatcher, formatBatchLine } from '../../src/hosts/process/batch.js';
import {
  CONNECT_TO_SIMULATOR,
  type ServedConnection,
  type ServedProcess,
} from '../../src/hosts/process/serve/connection.js';
import { incarnation, refuse, sendFrame } from './incarnation.js';
import { EXCEEDS_MAX_PAYLOAD, listenToDeliveries, roundTrip } from './nats-client.js';
import { replaceProperties } from './real.js';

/** JSON escapes a UTF-16 code unit in at most this many bytes. */
const MAX_BYTES_PER_UNIT = 6;

/** The relay learns of an invalid destination from the text of its line. */
const isWellFormed = ({ dest, payload }: BatchLine): boolean =>
  !('src' in payload) || (typeof dest === 'string' && ID_PATTERN.test(dest));

function sendBatch(lines: BatchLine[], size: number): void {
  const { channel, broker, ended } = incarnation;
  if (ended) return;
  const maxBytes = broker!.info.max_payload;
  if (channel.writeBatch && MAX_BYTES_PER_UNIT * size <= maxBytes && lines.every(isWellFormed))
    return channel.writeBatch(lines, size);
  const text = lines
    .map(({ dest, seq, seen, payload }) => formatBatchLine(dest, seq, seen, payloadText(payload)))
    .join('');
  if (Buffer.byteLength(text) > maxBytes) refuse(EXCEEDS_MAX_PAYLOAD);
  sendFrame(`send ${BATCH_DEST} - -`, text);
}

function createConnection({ guard }: ServedProcess): ServedConnection {
  const batcher = createBatcher(incarnation.broker!.info.max_payload, sendBatch);
  incarnation.connections++;
  return {
    capture: createLazyJson,
    publish: (dest, seq, seen, payload) => batcher.add({ dest, seq, seen, payload }, payloadSize(payload)),
    listen: (consume) =>
      listenToDeliveries(({ number, data, envelope }) =>
        guard(() => consume(Number(number), decodeMessage(envelope ?? data))),
      ),
    async close() {
      batcher.flush();
      await roundTrip();
      incarnation.connections--;
    },
  };
}

export function installServedConnection(): void {
  replaceProperties(process, {
    [CONNECT_TO_SIMULATOR](served: ServedProcess): Promise<ServedConnection> {
      incarnation.usesNats = true;
      return new Promise((resolve) => incarnation.completions.push(() => resolve(createConnection(served))));
    },
  });
}
