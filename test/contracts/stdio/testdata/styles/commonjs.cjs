const { stdin, stdout } = require('node:process');
const { serve } = require('../kit.cjs');

if (require.main === module) serve(stdin, (text) => stdout.write(text));
