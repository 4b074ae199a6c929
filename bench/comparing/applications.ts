import type { Release } from '../real-bugs/releases.js';
import { SPRING_SHOP } from './releases.js';

/** An application that runs unmodified, with the system file in the folder of its release. */
export interface Application {
  release: Release;
  flags?: string[];
  /** What is wrong in its source, with the pairs and updates that may show it. Any other finding is a false alarm. */
  causes: Record<string, string[]>;
}

const releaseOf = (name: string, version: string): Release => ({
  registry: 'any',
  name,
  version,
  project: `bench/comparing/applications/${name}`,
});

const pairsOf = (first: string, others: string) => others.split(' ').map((other) => `${first} + ${other}`);

export const APPLICATIONS: Readonly<Record<string, Application>> = {
  'spring-suite': {
    release: SPRING_SHOP,
    flags: ['--config', 'bug=lost-restock'],
    causes: {
      'a restock saves the stock that it has read without a lock': [
        'restock + restock',
        'order + restock',
        'cancel + restock',
      ],
    },
  },
  parse: {
    release: releaseOf('parse', '8.6.23'),
    causes: {
      'a new password revokes only the sessions that exist by then': [
        'changePassword + changePassword',
        'changePassword + login',
        'login + resetPassword',
      ],
      'a token is checked in one statement, and used up in a later one': [
        'resetPassword + resetPassword',
        'changePassword + resetPassword',
        'requestReset + resetPassword',
      ],
      'a new password and the revocation of the sessions are no transaction': [
        'changePassword + fault',
        'resetPassword + fault',
      ],
      'a mail is sent after the reply, and never again': ['signUp + fault', 'requestReset + fault'],
    },
  },
  redmine: {
    release: releaseOf('redmine', '5.0.4'),
    causes: {
      'only a validation keeps a watcher unique, and no index does': [
        'watch + watch',
        'child + watch',
        'edit + watch',
        'close + watch',
      ],
      'no foreign key stops a row for an issue that has just been deleted': ['remove + watch', 'logTime + remove'],
      'an issue is closed without a lock, after a check for open children': ['child + close'],
      'the tree of issues is updated for a parent that has just been deleted': ['child + remove'],
    },
  },
  vendure: {
    release: releaseOf('vendure', '1.5.1'),
    causes: {
      'an order is read, changed and saved without a lock': [
        ...pairsOf('addItem', 'addItem adjustLine applyCoupon checkout removeLine setAddress setShipping'),
        ...pairsOf('adjustLine', 'adjustLine applyCoupon checkout setAddress setShipping'),
        ...pairsOf('applyCoupon', 'applyCoupon checkout pay removeLine setAddress setShipping'),
        ...pairsOf('checkout', 'checkout removeLine setAddress setShipping'),
        ...pairsOf('pay', 'pay setAddress'),
        ...pairsOf('removeLine', 'removeLine setAddress setShipping'),
        ...pairsOf('setAddress', 'setShipping'),
        ...pairsOf('setShipping', 'setShipping'),
      ],
    },
  },
  synapse: {
    release: releaseOf('synapse', '1.108.0'),
    causes: {
      'a change of a device removes only the older announcements that exist by then': [
        'renameDevice + renameDevice',
        ...pairsOf('deleteDevice', 'deleteDevice renameDevice'),
      ],
      'a device, its tokens, its keys and its messages are deleted in separate transactions': pairsOf(
        'deleteDevice',
        'fault login sendToDevice uploadKeys',
      ),
      'the conversion of announcements is not retried after an error': ['renameDevice + fault'],
      'a key is claimed before its cache is invalidated': ['claimKey + fault'],
      'a failed request leaves its session for the password check': ['uploadCrossSigning + fault'],
      'the position of a stream is saved after its message': ['sendToDevice + fault'],
    },
  },
};
