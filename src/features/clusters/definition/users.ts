import { USER_ARGUMENT } from '../../../history/event.js';
import { listGivenRequests } from '../../../scenario/resolve/references.js';
import type { GrammarSchema } from '../../../scenario/schema/definitions.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import { unknownNameFields } from '../../../scenario/validate/unknown-name.js';
import type { ClientOperation } from '../../../system/clients/operation.js';
import { listRequestPlaceholders, USER_PLACEHOLDER } from '../adapter/api/requests.js';
import type { ClusterDocument, ClusterOperationDefinition } from './document.js';

/**
 * Compiles `user`. A request's user travels as one more argument, which selects a session and is not sent. Histories, shrinking, kept
 * failures and the comparison thus distinguish two users' requests as they do any two arguments.
 */

/** Returns the users that the operations and `given` name. */
export function listNamedUsers({ operations = {}, given = [] }: ClusterDocument): string[] {
  const ofOperations = Object.values(operations).flatMap((one) => one?.user ?? []);
  return [...new Set([...ofOperations, ...listGivenRequests(given).flatMap(({ user }) => user ?? [])])];
}

/** Gives each operation its users, and lets a scenario send it as any user of the file. */
export function declareUsers(
  source: SystemFileSource,
  document: ClusterDocument,
  definitions: Record<string, ClusterOperationDefinition>,
  operations: Record<string, ClientOperation>,
): void {
  const named = listNamedUsers(document);
  if (named.length === 0) return;
  if (document.members === undefined)
    source.report({ path: [], message: '"user" needs a service', expected: 'a section "members"' });
  const userSchema = { title: 'user', description: 'The user whose session the request has.', enum: named };
  for (const [name, operation] of Object.entries(operations)) {
    const schema = operation.arguments as GrammarSchema;
    const users = [definitions[name]?.user ?? []].flat();
    operations[name] = {
      ...operation,
      arguments: { ...schema, properties: { ...Object(schema.properties), [USER_ARGUMENT]: userSchema } },
      ...(users.length > 0 && { users, constants: { ...operation.constants, [USER_ARGUMENT]: users[0] } }),
    };
  }
  requireSessions(source, document, definitions, operations);
}

/** If `given` sets up any users, another name is probably misspelled, unless the request itself says who sends it. */
function requireSessions(
  source: SystemFileSource,
  { given = [], requests }: ClusterDocument,
  definitions: Record<string, ClusterOperationDefinition>,
  operations: Record<string, ClientOperation>,
): void {
  const known = [...new Set(listGivenRequests(given, operations).flatMap(({ user }) => user ?? []))];
  for (const [name, { user = [], http, nats, headers, body, args = {} }] of Object.entries(definitions)) {
    const placeholders = listRequestPlaceholders([http, nats, headers, body, requests?.headers]);
    const namesUser = placeholders.includes(USER_PLACEHOLDER) && !Object.hasOwn(args, USER_PLACEHOLDER);
    if (known.length === 0 || namesUser) continue;
    for (const [i, one] of [user].flat().entries())
      if (!known.includes(one))
        source.report({
          path: ['operations', name, 'user', ...(Array.isArray(user) ? [i] : [])],
          ...unknownNameFields('user', one, known),
          message: `no entry of "given" has the user "${one}"`,
        });
  }
}
