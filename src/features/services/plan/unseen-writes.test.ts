import { add, type FakeService } from '../../../../test/support/fake-service/program.js';
import { compareFakeService, createFakeScenario } from '../../../../test/support/fake-service/run-fake.js';

function listUnseen(...keys: string[]): string[] {
  const service: FakeService = {
    *pay() {
      for (const key of keys) yield* add(key, 1);
    },
  };
  const { omissions } = compareFakeService(
    service,
    createFakeScenario(['pay'], { compare: { allow: ['pay + fault'] } }),
  );
  return omissions.filter((text) => text.includes('no traffic shows'));
}

test('trials name the data that no step explains, also beside a visible write', () => {
  const unseen = [
    'a crash between the writes with which pay changes the data in "own-total", because no traffic shows those writes',
  ];
  expect(listUnseen('own-total')).toEqual(unseen);
  expect(listUnseen('total', 'own-total')).toEqual(unseen);
  expect(listUnseen('total')).toEqual([]);
});
