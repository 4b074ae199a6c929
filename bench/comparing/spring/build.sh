#!/bin/sh
# Builds app/shop.jar with its libraries, and the class data archive app/shop.jsa. The archive is valid only in this folder.
set -e
cd "$(dirname "$0")"
mvn --quiet --batch-mode package -Dmaven.test.skip=true >&2
java -Djarmode=tools -jar target/shop.jar extract --force --destination app
java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ArchiveClassesAtExit=app/shop.jsa \
  -Dspring.context.exit=onRefresh -Dspring.profiles.active=archive -jar "$PWD/app/shop.jar"
