/** The body of a request to a service, or of its reply. Large integers are represented as in exact-json.ts. */
export type ServiceBody = Readonly<Record<string, unknown>>;

/**
 * One of Maelstrom's services, as a deterministic state machine. Returns the reply without `in_reply_to`, or undefined if
 * the service does not know the request's type.
 */
export type MaelstromService = (request: ServiceBody, sender: string) => ServiceBody | undefined;
