import type { CommandExtension } from '../../cli/command-extension.js';
import type { ListFlags } from '../../cli/commands/list.js';
import type { HistoryMutation } from './mutations/mutation.js';

export const listMutations: CommandExtension<ListFlags> = {
  name: 'list mutations',
  command: 'list',
  addFlags({ registeredArguments: [kind] }) {
    kind.choices([...kind.argChoices!, 'mutations']);
  },
  applies: (_flags, [kind]) => kind === 'mutations',
  async run([kind, argument], flags, console) {
    const { printList } = await import('../../cli/commands/list.js');
    const { HISTORY_MUTATIONS } = await import('./mutations/catalog.js');
    const rows = Object.entries<HistoryMutation>(HISTORY_MUTATIONS).map(([name, { says, detectedBy }]) => [
      name,
      detectedBy.join(', '),
      says,
    ]);
    return printList(kind, () => rows, argument, flags, console);
  },
};
