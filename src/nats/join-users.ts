import type { NatsCredentials } from './client.js';

/**
 * The subjects on which `touchstone join` and the harness talk about one node. `join` presents its ticket on `hello` and
 * is answered below `answer`. It then receives commands on `down` and reports on `up`.
 */
export function joinSubjects(run: string, node: string): Record<'hello' | 'answer' | 'up' | 'down', string> {
  const prefix = `ts.${run}.join.${node}`;
  return { hello: `${prefix}.hello`, answer: `${prefix}.answer`, up: `${prefix}.up`, down: `${prefix}.down` };
}

export interface JoinUser extends NatsCredentials {
  password: string;
  permissions: { publish: { allow: string[] }; subscribe: { allow: string[] } };
}

/**
 * The two broker users of an external node. A ticket holds only the first, which can do nothing but ask to join. The
 * second is handed out once, so a used ticket cannot read the commands, which carry the node's credentials.
 */
export interface JoinUsers {
  ticket: JoinUser;
  session: JoinUser;
}

export function ticketUser(node: string): string {
  return `${node}.ticket`;
}

/** Creates the users of each external node. `newPassword` must return a fresh password on each call. */
export function createJoinUsers(
  run: string,
  nodes: readonly string[],
  newPassword: () => string,
): Map<string, JoinUsers> {
  const createUser = (user: string, publish: string, subscribe: string): JoinUser => ({
    user,
    password: newPassword(),
    permissions: { publish: { allow: [publish] }, subscribe: { allow: [subscribe] } },
  });
  return new Map(
    nodes.map((node) => {
      const { hello, answer, up, down } = joinSubjects(run, node);
      const ticket = createUser(ticketUser(node), hello, `${answer}.*`);
      return [node, { ticket, session: createUser(`${node}.session`, up, down) }];
    }),
  );
}
