#!/bin/sh
# Needs Debian 12: apt-get install libraft-dev=0.15.0-1 libuv1-dev
set -e
cd "$(dirname "$0")"
pkg-config --exact-version=0.15.0 raft || { echo 'libraft 0.15.0 is not installed' >&2; exit 1; }
mkdir -p build
# The static library keeps its symbols, so addr2line can name the frames of a crash.
cc -O1 -g -Wall -no-pie -o build/server server.c -l:libraft.a -luv -l:liblz4.so.1 -lpthread
