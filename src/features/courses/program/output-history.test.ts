import { SYSTEMS } from '../../../banks/registry.js';
import { HistoryError } from '../../../history/io/errors.js';
import { courseOf } from '../banks/courses.js';
import { convertOutput } from './output-history.js';

afterAll(() => jest.restoreAllMocks());

test("a malformed history from our own reader is an internal error, and not one in the user's files", () => {
  const system = SYSTEMS['branch-bank']!;
  jest.spyOn(courseOf(system)!, 'readOutput').mockReturnValue(['{"no": "header"}']);
  const inputText = { file: 'input.json', text: '' };
  const convert = () => convertOutput({ system, inputText, outputs: [], settings: {}, displayName: 'out.txt' }, []);
  expect(convert).toThrow('cannot parse the history generated from out.txt');
  expect(convert).not.toThrow(HistoryError);
});
