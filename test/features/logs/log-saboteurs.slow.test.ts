import { buildHistoryReport, runSelectedChecks } from '../../../src/app/history-report.js';
import { importOptionsOf } from '../../../src/app/import-options.js';
import { MODEL_NAMES } from '../../../src/app/model-names.js';
import { readJepsen } from '../../../src/features/logs/formats/jepsen/read.js';
import { createLogSource } from '../../../src/history/logs/source.js';
import { LOG_WORKLOADS } from '../../support/history/log-workloads.js';
import {
  correctServer,
  generateJepsenLog,
  type KeyStyle,
  LOG_SABOTEURS,
} from '../../support/history/sabotaged-logs.js';

/** Runs every saboteur against every value of `--model`. A new model joins through the workload that it names. */

const SEED = 1;

/** The sabotage that may pass, by workload, and why. */
const LEGAL: Record<string, Record<string, string>> = {
  set: { 'repeats a write late': 'adding an element again changes nothing' },
  'unique-ids': { 'repeats a write late': 'an ID that nobody receives is only skipped' },
  mutex: { 'truncates replies': 'the replies of a lock have no content' },
  echo: {
    'loses all state': 'an echo server has no state',
    'acknowledges without effect': 'an echo server has no state',
    'serves old replies': 'an echo server has no state',
    'repeats a write late': 'an echo server has no state',
  },
};

/** The models that select another guarantee than the default one, so that they may also get another verdict. */
const OTHER_GUARANTEES: Record<string, string> = {
  'multi-register': 'it does not assume that registers start absent, or that a read of nil found one absent',
};

/** Several models and styles of key share a log. */
const verdicts = new Map<string, string>();

function verdictOf(operations: object[], model?: string): string {
  const text = JSON.stringify(operations);
  return verdicts.getOrInsertComputed(`${model} ${text}`, () => checkLog(text, model));
}

function checkLog(text: string, model: string | undefined): string {
  const selection = model === undefined ? {} : { model };
  const source = createLogSource(Buffer.from(text), 'log.json');
  const history = readJepsen(source, true, importOptionsOf(selection));
  return buildHistoryReport(history, 'log.json', runSelectedChecks(history, selection), selection, []).verdict;
}

describe.each(Object.entries(MODEL_NAMES))('--model %s', (model, { workload: name }) => {
  const workload = LOG_WORKLOADS[name];
  if (workload === undefined) throw new Error(`add a generator for the workload ${name} to LOG_WORKLOADS`);

  // The models take turns in how they write their keys.
  const keyed = Object.keys(MODEL_NAMES).indexOf(model) % 2 === 0 ? 'pairs' : ':key';
  describe.each<KeyStyle>(workload.hasPairs ? ['no keys', keyed] : ['no keys'])('with %s', (keys) => {
    const verdictsOf = (saboteur = correctServer) => {
      // One sabotaged object among others must be enough. An object that is merely unavailable breaks no rule.
      const other = saboteur === LOG_SABOTEURS['answers only with errors'] ? saboteur : correctServer;
      const log = generateJepsenLog(workload, keys === 'no keys' ? [saboteur] : [other, saboteur, other], keys, SEED);
      return { byDefault: verdictOf(log), withModel: verdictOf(log, model) };
    };

    test('a correct server passes', () => {
      expect(verdictsOf()).toEqual({ byDefault: 'pass', withModel: 'pass' });
    });

    test.each(Object.entries(LOG_SABOTEURS))('a server that %s', (sabotage, saboteur) => {
      const { byDefault, withModel } = verdictsOf(saboteur);
      if (LEGAL[name]?.[sabotage] === undefined) expect([byDefault, withModel]).not.toContain('pass');
      else expect(byDefault).toBe('pass');
      if (OTHER_GUARANTEES[model] === undefined) expect(withModel).toBe(byDefault);
      const verdictOfOne = (style: KeyStyle) => verdictOf(generateJepsenLog(workload, [saboteur], style, SEED), model);
      if (keys !== 'no keys') expect(verdictOfOne(keys)).toBe(verdictOfOne('no keys'));
    });
  });
});
