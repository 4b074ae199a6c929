import { isMessageLoss } from '../../../history/lost-replies.js';
import { traitsOf } from '../../../history/traits.js';
import {
  type Fault,
  FaultError,
  type FaultStartContext,
  type FaultTargets,
  type PlannedFault,
} from '../../../system/faults/fault.js';
import { bindNodes, NODES_SCHEMA, parseMemberList } from '../../../system/faults/node-list.js';
import { createMachineActions, createMachineFault } from '../../simulators/native/machine-fault.js';
import type { ReplyChoice } from '../../simulators/network/reply-choice.js';
import { createOutsideFault, NO_CONNECTION } from './outside.js';
import type { OutsideAction, OutsideFault } from './outside-plan.js';

/** In `to` and `from`, this stands for all clients. Their connections belong to the adapter, so the network cannot distinguish them. */
export const ALL_CLIENTS = 'clients';

/** The options of `lose-reply` or `lose-request` on members, apart from those members. */
export interface MemberReplyLoss extends ReplyChoice {
  isRequest?: true;
  /** The requesters, for `lose-reply`. */
  to?: string[];
  /** The requesters, for `lose-request`. */
  from?: string[];
  /** That of the fault's `only`. */
  message?: string;
}

type MemberOptions = MemberReplyLoss & { nodes: string[] };
type Options = OutsideAction | MemberOptions;

const name = 'lose-reply';
const says =
  'lets a request take effect, but discards its reply and resets the connection. It names members (n2, [n1, n2], a group, all or a role), or in real time a proxy under outside.proxies';
const onProxy = createOutsideFault(name, says);
const onMembers = createMachineFault({ name, says });

/** Real members get no proxies for a fault that is not known in advance. */
const GENERATED_REFUSAL = { nats: 'only a simulated member can lose a reply without a proxy under outside.proxies' };

export const loseReply: OutsideFault<Options> = {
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
  bind: (options, context) => (isOnProxy(options) ? options : bindEnds(options, 'to', context)),
  sample: (targets, random) =>
    (needsNoProxy(targets) && !targets.outside?.proxies.length ? onMembers : onProxy).sample!(targets, random),
  decide: () => undefined,
  actions: (options) => (isOnProxy(options) ? { begin: [], end: [] } : onMembers.actions!(options)),
  whyMissed: NO_CONNECTION,
  actsOutside: true,
  outside: (options) => (isOnProxy(options) ? options : undefined),
  unsupported: (options) =>
    isOnProxy(options) ? { sim: 'a proxy exists only in real time, so name a member instead' } : {},
  unsupportedIfGenerated: (options) => (isOnProxy(options) ? {} : GENERATED_REFUSAL),
};

/** It has no `sample`, because `random` and `nemesis` would then choose other faults for the same seed. */
export const loseRequest: Fault<MemberOptions> = {
  name: 'lose-request',
  says: 'discards a decoded request to the given members (n2, [n1, n2], a group, all or a role), so that it never arrives, and resets its connection',
  schema: NODES_SCHEMA,
  siblings: {
    from: {
      ...NODES_SCHEMA,
      description:
        'Loses only the requests of these senders: "clients", members or groups. Default: any machine that has connected to the member.',
    },
    after: { ...loseReply.siblings!.after, description: 'Loses only the requests that contain this text.' },
    nth: {
      ...loseReply.siblings!.nth,
      description: 'Loses only the nth such request. With "every", it is the first that is lost.',
    },
    every: { ...loseReply.siblings!.every, description: 'Loses the first such request, and then every nth.' },
  },
  lasting: true,
  selectsRequests: 'only',
  resolve: (value, { from, ...choice }, targets) => ({
    nodes: parseMemberList(value, 'lose-request', targets),
    ...(from !== undefined && { from: parseMemberList(from, 'from', targets, [ALL_CLIENTS]) }),
    ...choice,
    isRequest: true,
  }),
  bind: (options, context) => bindEnds(options, 'from', context),
  decide: () => undefined,
  actions: createMachineActions('lose-request'),
  unsupportedIfGenerated: () => GENERATED_REFUSAL,
};

/** Resolves the roles among the members, and among the requesters under `key`. */
function bindEnds(options: MemberOptions, key: 'from' | 'to', context: FaultStartContext): MemberOptions | undefined {
  const bound = bindNodes(options, context);
  if (bound?.[key] === undefined) return bound;
  const resolveNode = (one: string) => (one === ALL_CLIENTS ? one : context.resolveNode(one));
  const requesters = bindNodes({ nodes: bound[key] }, { ...context, resolveNode })?.nodes;
  return requesters && { ...bound, [key]: requesters };
}

/** Returns whether a fault loses the requests or replies of members, and not the replies of a proxy under `outside`. */
export function losesMemberMessages({ fault, options }: Pick<PlannedFault, 'fault' | 'options'>): boolean {
  return isMessageLoss(fault) && !isOnProxy(options as Options);
}

function isOnProxy(options: Options): options is OutsideAction {
  return 'kind' in options;
}

function needsNoProxy({ traits = traitsOf(undefined) }: FaultTargets): boolean {
  return traits.repliesOnConnections;
}
