import { parentPort, workerData } from 'node:worker_threads';
import type { BrokerClientError } from '../client-error.js';
import { type ListeningBroker, listenAsBroker } from './listen.js';
import type { BrokerUser, EmbeddedBrokerOptions } from './options.js';

/** The entry point of the embedded broker's worker thread, and the messages that it exchanges with the main thread. */

export type BrokerWorkerRequest = {
  id: number;
  command: { add: BrokerUser } | { remove: string } | { disconnectAllExcept: string[] } | 'stop';
};
export type BrokerWorkerMessage =
  { listening: number } | { listenError: string } | { done: number } | { clientError: BrokerClientError };

function postToMain(message: BrokerWorkerMessage): void {
  parentPort!.postMessage(message);
}

async function handleRequest(broker: ListeningBroker, request: BrokerWorkerRequest): Promise<void> {
  if (request.command === 'stop') await broker.close();
  else if ('add' in request.command) broker.addUser(request.command.add);
  else if ('remove' in request.command) broker.removeUser(request.command.remove);
  else broker.disconnectAllExcept(request.command.disconnectAllExcept);
  postToMain({ done: request.id });
  if (request.command === 'stop') parentPort!.close();
}

listenAsBroker(workerData as EmbeddedBrokerOptions, (clientError) => postToMain({ clientError })).then(
  (broker) => {
    parentPort!.on('message', (request: BrokerWorkerRequest) => void handleRequest(broker, request));
    postToMain({ listening: broker.port });
  },
  (error: Error) => postToMain({ listenError: error.message }),
);
