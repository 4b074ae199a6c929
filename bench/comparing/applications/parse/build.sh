#!/bin/sh
set -e
echo '{"private": true}' >package.json
# router 2.3 breaks this release.
npm install --no-audit --no-fund --ignore-scripts --save-exact parse-server@8.6.23 router@2.2.0
