/** How the user's program exchanges messages with the harness: through a NATS broker, or as lines on stdin and stdout. */
export const TRANSPORTS = ['nats', 'stdio'] as const;

export type Transport = (typeof TRANSPORTS)[number];

/** The msg_id of a stdio node's `init`. Common libraries for such nodes treat 0 as a missing ID. */
export const STDIO_INIT_MSG_ID = 1;

/** Returns whether a node's program is the user's and uses stdio. */
export function usesStdio(run: object): boolean {
  return 'transport' in run && run.transport === 'stdio';
}
