import { traitsOf } from '../../history/traits.js';
import { type Fault, FaultError, type FaultTargets, type OutsideAction, type PlannedFault } from './fault.js';
import { createMachineFault } from './machine-fault.js';
import { bindNodes, NODES_SCHEMA, parseMemberList } from './node-list.js';
import { createOutsideFault } from './outside.js';
import type { ReplyChoice } from './reply-choice.js';

/** In `to`, this stands for all clients. Their connections belong to the adapter, so the network cannot distinguish them. */
export const ALL_CLIENTS = 'clients';

/** The options of `lose-reply` on members, apart from those members. */
export interface MemberReplyLoss extends ReplyChoice {
  to?: string[];
  /** That of the fault's `only`. */
  message?: string;
}

type Options = OutsideAction | (MemberReplyLoss & { nodes: string[] });

const name = 'lose-reply';
const says =
  'lets a request take effect, but discards its reply and resets the connection. It names members (n2, [n1, n2], a group, all or a role), or in real time a proxy under outside.proxies';
const onProxy = createOutsideFault(name, says);
const onMembers = createMachineFault({ name, says });

export const loseReply: Fault<Options> = {
  name,
  says,
  schema: NODES_SCHEMA,
  siblings: {
    to: {
      ...NODES_SCHEMA,
      description:
        'Loses only the replies to these requesters: "clients", members or groups. Default: any machine that has connected to the member.',
    },
    after: {
      title: 'text',
      description: 'Loses only the replies to requests that contain this text. Default: any request.',
      type: 'string',
      pattern: '^[\\s\\S]{1,200}$',
      examples: ['COMMIT'],
    },
    nth: {
      description: 'Loses only the reply to the nth such request. With "every", it is the first that is lost.',
      type: 'integer',
      minimum: 1,
    },
    every: {
      description: 'Loses the reply to the first such request, and then to every nth.',
      type: 'integer',
      minimum: 1,
      default: 1,
    },
  },
  lasting: true,
  selectsRequests: 'only',
  resolve(value, { to, ...choice }, targets) {
    if (!needsNoProxy(targets) || targets.outside?.proxies.includes(value as string)) {
      if (typeof value !== 'string') throw new FaultError('expected the name of one proxy', [name]);
      if (to !== undefined) throw new FaultError('"to" applies only to members, and not to a proxy', ['to']);
      if (choice.message !== undefined)
        throw new FaultError('a proxy decodes no requests, so use "after: TEXT" instead of "only"', ['only']);
      return onProxy.resolve(value, choice, targets);
    }
    const nodes = parseMemberList(value, name, targets);
    return { nodes, ...(to !== undefined && { to: parseMemberList(to, 'to', targets, [ALL_CLIENTS]) }), ...choice };
  },
  bind(options, context) {
    if (isOnProxy(options)) return options;
    const bound = bindNodes(options, context);
    if (bound?.to === undefined) return bound;
    const resolveNode = (one: string) => (one === ALL_CLIENTS ? one : context.resolveNode(one));
    const to = bindNodes({ nodes: bound.to }, { ...context, resolveNode })?.nodes;
    return to && { ...bound, to };
  },
  sample: (targets, random) =>
    (needsNoProxy(targets) && !targets.outside?.proxies.length ? onMembers : onProxy).sample!(targets, random),
  decide: () => undefined,
  actions: (options) => (isOnProxy(options) ? { begin: [], end: [] } : onMembers.actions!(options)),
  outside: (options) => (isOnProxy(options) ? options : undefined),
  unsupported: (options) =>
    isOnProxy(options) ? { sim: 'a proxy exists only in real time, so name a member instead' } : {},
};

/** Returns whether a fault loses the replies of members, and not those of a proxy under `outside`. */
export function losesMemberReplies({ fault, options }: Pick<PlannedFault, 'fault' | 'options'>): boolean {
  return fault === name && !isOnProxy(options as Options);
}

function isOnProxy(options: Options): options is OutsideAction {
  return 'kind' in options;
}

function needsNoProxy({ traits = traitsOf(undefined) }: FaultTargets): boolean {
  return traits.repliesOnConnections;
}
