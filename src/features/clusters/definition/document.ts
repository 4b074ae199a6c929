import type { OperationDefinition, SystemDocument } from '../../../scenario/system-file/definition.js';
import type { OutsideSection } from '../../../system/system.js';
import type { MembersSection } from '../adapter/api/members.js';

/** The content of a system file, with the keys for servers. See docs/own-system.md. */
export interface ClusterDocument extends SystemDocument {
  operations?: Record<string, ClusterOperationDefinition | null>;
  requests?: RequestSettings;
  outside?: OutsideSection;
  members?: MembersSection;
  /** The path of a module that exports an `Adapter`. */
  adapter?: string;
}

/** How operations with `http` or `nats` are sent. See docs/reference/requests.md. */
export interface RequestSettings {
  headers?: Record<string, string | number | boolean | null>;
  retries?: number;
  timeout?: string;
  form?: boolean;
  envelope?: 'nestjs' | 'none';
}

export interface ClusterOperationDefinition extends OperationDefinition, RequestSettings {
  /** A method and a path, such as `DELETE /bookings/{id}`. */
  http?: string;
  /** A subject, or a message pattern of NestJS. */
  nats?: string | Record<string, unknown>;
  body?: unknown;
  /** The user whose session the request has, or several. */
  user?: string | string[];
  group?: string;
  port?: string;
}
