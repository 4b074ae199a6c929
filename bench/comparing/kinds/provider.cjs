// A stub of a third party. It accepts every call, and stores nothing.
const { randomUUID } = require('node:crypto');
const { serve } = require('./framework.cjs');

const accept = () => [201, { id: randomUUID() }];

serve({ 'POST /charges': accept, 'POST /mails': accept });
