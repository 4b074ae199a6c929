#!/bin/sh
# Usage: build.sh FOLDER [FLAG...]. Writes native-link, vdso.so and set-attributes to the folder. The flags apply to the first.
set -eu
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift
cd "$(dirname "$0")"
${CC:-cc} -std=gnu23 -O2 -fPIC -shared -nostdlib -fno-stack-protector -s -o "$folder/vdso.so" vdso/vdso.c \
  -Wl,-T,vdso/vdso.ld,--hash-style=both,-soname=linux-vdso.so.1,--build-id=none
${CC:-cc} -std=gnu23 -D_GNU_SOURCE -s -o "$folder/set-attributes" tools/set-attributes.c
# As one translation unit, the files compile several times faster.
printf '#include "%s"\n' machine/*.c threads/*.c calls/*.c files/*.c network/*.c startup/*.c |
  ${CC:-cc} -std=gnu23 -D_GNU_SOURCE -I. -O1 -g -Wall -Wextra -Wno-unused-parameter "$@" -o "$folder/native-link" -x c -
