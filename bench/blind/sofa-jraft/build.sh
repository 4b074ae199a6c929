#!/bin/sh
cd "$(dirname "$0")" && exec sh ../key-value/build-java.sh 127.0.0.1 27803 127.0.0.1:27804 127.0.0.1:27804 1 131072 1024
