import { IGNORED_LINE, prescribedLine } from '../common/pattern-kinds.js';

const reply = (name: string, result: string) =>
  prescribedLine(`{"id": {customer}, "recv": [{"interface": "${name}", ${result}}]}`);

export const BRANCH_PATTERN_KINDS = {
  deposit: reply('deposit', '"result": "success"'),
  withdraw: reply('withdraw', '"result": "success"'),
  refused: reply('withdraw', '"result": "fail"'),
  read: reply('query', '"balance": {balance}'),
  ignore: IGNORED_LINE,
};
