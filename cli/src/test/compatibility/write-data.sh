#!/bin/sh
# Lets an earlier build write a fixture for StoredDataTest: NAME/data.zip and NAME/checks.txt, beside this script.
#
#   write-data.sh NAME [BUILD]    BUILD is what release.sh takes; by default the commit NAME
set -eu

here=$(CDPATH='' cd -P "$(dirname "$0")" && pwd)
name=${1:?usage: write-data.sh NAME [BUILD]}
if [ -e "$here/$name/data.zip" ]; then
    echo "write-data.sh: $here/$name/data.zip exists. A fixture is never replaced; give the new one another name." >&2
    exit 2
fi
jar=$(sh "$here/release.sh" "${2:-$name}")
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -cp "$jar" "$here/WriteData.java" "$here/$name"
