#!/bin/sh
# Builds the server in the current folder. The arguments start a single member, whose classes are archived to speed up later starts.
set -e
[ -d build/lib ] || mvn -q -B dependency:copy-dependencies -DoutputDirectory=build/lib
mkdir -p build/classes build/native
javac -XDstringConcat=inline -cp 'build/lib/*' -d build/classes Server.java ../key-value/Store.java
jar cf build/lib/server.jar -C build/classes .
# The libraries would otherwise unpack their native code at every start.
for jar in build/lib/rocksdbjni-*.jar build/lib/leveldbjni-*.jar; do
  [ ! -f "$jar" ] || unzip -qjo "$jar" '*linux64*.so' -d build/native
done
folder=$PWD
# The archive needs a fixed class path, and the simulator lists a folder in another order than the host.
echo "-cp $(ls "$folder"/build/lib/*.jar | paste -sd:)" > build/classpath
rm -rf build/training && mkdir build/training && cd build/training
java "@$folder/../key-value/jvm.options" -XX:ArchiveClassesAtExit="$folder/build/server.jsa" -Dtraining=true \
  -Djava.library.path="$folder/build/native" "@$folder/build/classpath" Server "$@" > output.txt 2>&1
