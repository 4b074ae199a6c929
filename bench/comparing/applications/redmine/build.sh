#!/bin/sh
# Makes a private copy of Debian's Redmine 5.0.
set -e
if [ ! -d /usr/share/redmine ]; then
  echo 'Run: apt-get install --no-install-recommends redmine redmine-pgsql dbconfig-no-thanks puma' >&2
  exit 1
fi
# The link config/database.yml leads nowhere until the package is configured.
tar -C /usr/share/redmine --dereference --exclude ./instances --exclude ./config/database.yml --exclude ./Gemfile.lock -cf - . | tar -xf -
printf 'production:\n  adapter: postgresql\n  url: <%%= ENV["DATABASE_URL"] %%>\n' >config/database.yml
printf 'gem "pg"\ngem "puma"\n' >Gemfile.local
bundle install --local
for folder in config log tmp files public/plugin_assets; do mkdir -p "instances/default/$folder"; done
cp config/database.yml instances/default/config/
echo 0123456789abcdef0123456789abcdef0123456789abcdef >instances/default/config/secret_key.txt
