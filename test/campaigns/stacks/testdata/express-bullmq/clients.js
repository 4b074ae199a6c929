const { PrismaPg } = require('@prisma/adapter-pg');
const { PrismaClient } = require('@prisma/client');
const { Queue } = require('bullmq');

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });
const connection = { url: process.env.REDIS_URL };
const queue = new Queue('points', { connection });

module.exports = { prisma, connection, queue };
