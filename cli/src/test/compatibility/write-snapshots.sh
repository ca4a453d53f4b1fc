#!/bin/sh
# Records what an earlier build offers to scripts, for InterfaceTest: text files in the directory NAME,
# beside this script. It runs the scenarios of this tree on that build. A file that exists is left alone.
#
#   write-snapshots.sh NAME [BUILD]    BUILD is what release.sh takes; by default the commit NAME
set -eu

here=$(CDPATH='' cd -P "$(dirname "$0")" && pwd)
cli=$here/../../..
name=${1:?usage: write-snapshots.sh NAME [BUILD]}
jar=$(sh "$here/release.sh" "${2:-$name}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# shellcheck disable=SC2086 # QUORATE_MVN may hold options
${QUORATE_MVN:-mvn} -B -q -f "$cli/../pom.xml" -pl cli -am test-compile dependency:build-classpath \
    -DincludeGroupIds=org.assertj,org.awaitility,org.hamcrest,tools.jackson,com.fasterxml.jackson.core -Dmdep.outputFile="$work/libraries"
classes=$(cat "$work/libraries"):$jar:$cli/target/test-classes

# Runs a scenario several times, and keeps the lines that all runs have.
record() {
    [ ! -e "$here/$name/$1" ] || return 0
    for _ in $(seq "$2"); do
        "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classes" \
            io.quorate.cli.compatibility.WriteSnapshot "$work/$1" "${jar%/*/target/*}/quorate" "$(mktemp -d "$work/run.XXXXXX")"
    done
    mkdir -p "$here/$name"
    mv "$work/$1" "$here/$name/"
}

record commands.txt 1
record openapi.txt 1
record answers.txt 3
record operations.txt 3
record maintenance.txt 3
record level-ten.txt 3
record benchmarks.txt 1
