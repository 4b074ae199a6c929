#!/bin/sh
set -e
echo '{"private": true}' >package.json
# bcrypt is compiled with the headers of this Node.js, so that nothing is downloaded for it.
export npm_config_nodedir="$(dirname "$(dirname "$(readlink -f "$(command -v node)")")")" npm_config_build_from_source=true
npm install --no-audit --no-fund --legacy-peer-deps --save-exact @vendure/core@1.5.1 @vendure/common@1.5.1 pg@8.11.5
