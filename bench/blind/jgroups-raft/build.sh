#!/bin/sh
cd "$(dirname "$0")" && exec sh ../key-value/build-java.sh n0 127.0.0.1 27801 27802 n0 127.0.0.1:27802 100 1000 false member
