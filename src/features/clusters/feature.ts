import type { Feature } from '../../feature.js';
import { membersSystemSection, outsideSystemSection } from './definition/sections.js';
import { loseReply, loseRequest } from './faults/lose-reply.js';
import { gracefulRestart, groupFailover, operatorAction, replace, upgrade, wipe } from './faults/operator.js';
import { outsideCommand, proxyCut, proxyStall } from './faults/outside.js';
import { membersSection } from './members/section.js';
import { outsideSection } from './outside/section.js';
import { membersExplainer } from './report/explainer.js';
import { initDatabase, initTemplate } from './starters/init-flags.js';
import { membersTestbed } from './testbed/members-testbed.js';
import { outsideTestbed } from './testbed/outside-testbed.js';

export const clustersFeature: Feature = {
  name: 'clusters',
  explainers: [membersExplainer],
  systemSections: [membersSystemSection, outsideSystemSection],
  sections: [membersSection, outsideSection],
  testbeds: [membersTestbed, outsideTestbed],
  faults: [
    outsideCommand,
    proxyCut,
    proxyStall,
    loseReply,
    loseRequest,
    operatorAction,
    replace,
    wipe,
    upgrade,
    gracefulRestart,
    groupFailover,
  ],
  commandExtensions: [initDatabase, initTemplate],
};
