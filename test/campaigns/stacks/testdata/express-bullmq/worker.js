const { Worker } = require('bullmq');
const { prisma, connection, queue } = require('./clients');

const jobs = {
  award: ({ orderId: id }) =>
    prisma.$transaction(async (tx) => {
      const { count } = await tx.order.updateMany({ where: { id, awarded: false }, data: { awarded: true } });
      // BullMQ delivers a job again if its worker has crashed, even after this transaction.
      if (count === 0 && process.env.SHOP_BUG !== 'job') return;
      await tx.customer.updateMany({ where: { orders: { some: { id } } }, data: { points: { increment: 10 } } });
    }),

  /** Queues the jobs that a crash may have lost. */
  async sweep() {
    const createdAt = { lt: new Date(Date.now() - 2000) };
    const orders = await prisma.order.findMany({ where: { awarded: false, createdAt } });
    for (const { id } of orders) await queue.add('award', { orderId: id });
  },
};

new Worker('points', ({ name, data }) => jobs[name](data), { connection }).on('error', console.error);
queue.upsertJobScheduler('sweep', { every: 5000 });
