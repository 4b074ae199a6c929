const v = require('@vendure/core');
const { populate } = require('@vendure/core/cli');
const data = {
  defaultLanguage: 'en',
  defaultZone: 'Europe',
  collections: [],
  countries: [{ name: 'Austria', code: 'AT', zone: 'Europe' }],
  taxRates: [{ name: 'standard', percentage: 20 }],
  shippingMethods: [
    { name: 'Post', price: 500 },
    { name: 'Courier', price: 1000 },
  ],
  paymentMethods: [
    {
      name: 'card',
      handler: { code: 'dummy-payment-handler', arguments: [{ name: 'automaticSettle', value: 'true' }] },
    },
  ],
};
populate(() => v.bootstrap(require('./config.cjs')(true)), data, `${__dirname}/products.csv`)
  .then(async (app) => {
    const ctx = await app.get(v.RequestContextService).create({ apiType: 'admin' });
    await app.get(v.PromotionService).createPromotion(ctx, {
      name: 'Ten off',
      enabled: true,
      couponCode: 'TEN',
      perCustomerUsageLimit: 1,
      conditions: [],
      actions: [{ code: 'order_percentage_discount', arguments: [{ name: 'discount', value: '10' }] }],
    });
    process.exit(0);
  })
  .catch((error) => {
    console.error(error);
    process.exit(1);
  });
