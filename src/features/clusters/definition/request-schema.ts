import { type GrammarSchema, recordSchema, SCHEMA_DEFINITIONS } from '../../../scenario/schema/definitions.js';

const SETTINGS: Record<string, GrammarSchema> = {
  headers: {
    description: 'The headers of the request, which may have placeholders. Null removes one of `requests`.',
    type: 'object',
    additionalProperties: { type: ['string', 'number', 'boolean', 'null'], examples: ['"{key}", with the quotes'] },
  },
  retries: {
    description: 'How often a request is repeated after a server error or no reply. That claims that it is idempotent.',
    type: 'integer',
    minimum: 0,
    maximum: 10,
    default: 0,
  },
  timeout: {
    ...SCHEMA_DEFINITIONS.duration,
    description: 'How long each attempt waits. By default, the attempts share `limits.timeout`.',
  },
  form: { description: 'Sends the body of an HTTP request as a URL-encoded form.', type: 'boolean', default: false },
  envelope: {
    description: 'The framework whose format wraps requests and replies on NATS.',
    enum: ['nestjs', 'none'],
    default: 'none',
  },
};

export const REQUEST_SETTINGS_SCHEMA = recordSchema(
  SETTINGS,
  [],
  'The defaults of all operations with `http` or `nats`.',
);

/** The keys with which an operation describes its request. */
export const REQUEST_PROPERTIES: Record<string, GrammarSchema> = {
  http: {
    description: 'METHOD PATH. Arguments fill its placeholders, and the others form the body or the query.',
    type: 'string',
    examples: ['"DELETE /bookings/{id}"'],
  },
  nats: {
    description: 'The subject of a request with the arguments as JSON. A map is a message pattern of NestJS.',
    type: ['string', 'object'],
    examples: ['payments.create'],
  },
  body: { description: 'The body, with placeholders. A map also gets the arguments that no placeholder uses.' },
  group: {
    description: 'The group that gets the request. The default is the members, or the first NATS server.',
    type: 'string',
  },
  port: { description: 'The name of the port. The default is `http`, or the only one.', type: 'string' },
  ...SETTINGS,
};
