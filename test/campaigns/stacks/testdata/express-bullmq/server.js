const express = require('express');
const { prisma, queue } = require('./clients');

/** Returns whether there was an item to take. */
async function takeItem(tx, id) {
  if (process.env.SHOP_BUG === 'race') {
    const { stock } = await tx.product.findUniqueOrThrow({ where: { id } });
    if (stock > 0) await tx.product.update({ where: { id }, data: { stock: stock - 1 } });
    return stock > 0;
  }
  const { count } = await tx.product.updateMany({ where: { id, stock: { gt: 0 } }, data: { stock: { decrement: 1 } } });
  return count > 0;
}

const app = express();
app.use(express.json());

app.post('/orders', async (request, response) => {
  const { product: productId, customer: customerId } = request.body;
  const order = await prisma.$transaction(async (tx) =>
    (await takeItem(tx, productId)) ? tx.order.create({ data: { productId, customerId } }) : undefined,
  );
  if (order === undefined) return response.status(409).json({ error: 'sold out' });
  await queue.add('award', { orderId: order.id });
  response.status(201).json({ id: order.id });
});

app.get('/products/:id', async (request, response) => {
  response.json(await prisma.product.findUniqueOrThrow({ where: { id: Number(request.params.id) } }));
});

app.listen(process.env.PORT);
