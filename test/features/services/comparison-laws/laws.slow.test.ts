import { CATALOG, type CatalogService } from '../../../support/fake-service/catalog.js';
import {
  combineLaws,
  findWrongVerdict,
  STYLE_LAWS,
  type StyleChange,
  type StyleVariant,
  selectVariant,
} from '../../../support/fake-service/laws.js';

// A service gets every variant of the laws to which it is sensitive, and one variant of each other law. The campaign
// `comparison-laws` tries more seeds.

type SeedChoice = (service: CatalogService) => number[];

/** Each service gets another seed, so the catalog as a whole tries every variant. */
function chooseSeeds(variants: StyleVariant[]): SeedChoice {
  const example = variants[0](() => 0);
  return (service) =>
    service.sensitiveTo.some((part) => part in example)
      ? variants.map((_, i) => 1 + i)
      : [1 + CATALOG.indexOf(service)];
}

function expectVerdicts(listSeeds: SeedChoice, changeStyle: StyleChange): void {
  const wrong = CATALOG.flatMap((service) =>
    listSeeds(service).flatMap((seed) => findWrongVerdict(service, seed, changeStyle)),
  );
  expect(wrong).toEqual([]);
}

test('every service has its right verdict in the plain style', () =>
  expectVerdicts(
    () => [1],
    () => ({}),
  ));

describe('every service keeps its verdict when', () => {
  for (const [law, variants] of Object.entries(STYLE_LAWS))
    test(law, () => expectVerdicts(chooseSeeds(variants), selectVariant(variants)));

  // The campaign's short case has the seed 1.
  test('several of these changes are combined', () => expectVerdicts(() => [2], combineLaws));
});
