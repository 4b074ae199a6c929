import { CATALOG, type CatalogService } from '../../../support/fake-service/catalog.js';
import {
  findWrongVerdict,
  STYLE_LAWS,
  type StyleChange,
  type StyleVariant,
  selectVariant,
} from '../../../support/fake-service/laws.js';

// Each law is tried on a ninth of the services. A service gets every variant of a law to which it is sensitive, and otherwise one.
// The campaign `comparison-laws` combines the laws, for all services.

const SHARES = 9;

type SeedChoice = (service: CatalogService) => number[];

/** Each service gets another seed, so the catalog as a whole tries every variant. */
function chooseSeeds(variants: StyleVariant[]): SeedChoice {
  const example = variants[0](() => 0);
  return (service) =>
    service.sensitiveTo.some((part) => part in example)
      ? variants.map((_, i) => 1 + i)
      : [1 + CATALOG.indexOf(service)];
}

function expectVerdicts(services: readonly CatalogService[], listSeeds: SeedChoice, changeStyle: StyleChange): void {
  const wrong = services.flatMap((service) =>
    listSeeds(service).flatMap((seed) => findWrongVerdict(service, seed, changeStyle)),
  );
  expect(wrong).toEqual([]);
}

test('every service has its right verdict in the plain style', () =>
  expectVerdicts(
    CATALOG,
    () => [1],
    () => ({}),
  ));

describe('a service keeps its verdict when', () => {
  for (const [offset, [law, variants]] of Object.entries(STYLE_LAWS).entries()) {
    const services = CATALOG.filter((_, index) => (index + offset) % SHARES === 0);
    test(law, () => expectVerdicts(services, chooseSeeds(variants), selectVariant(variants)));
  }
});
