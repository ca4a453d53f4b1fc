#!/bin/sh
# Prints the path of the command line's jar of an earlier build.
#
#   release.sh DIRECTORY    a source tree in which 'mvn package' has run
#   release.sh COMMIT       a commit of this repository, which is built once, in cli/target/releases/COMMIT
set -eu

die() {
    printf 'release.sh: %s\n' "$*" >&2
    exit 2
}

# Prints the module of $tree that builds the runnable jar.
module() {
    if [ -f "$tree/bench/pom.xml" ]; then echo bench; else echo cli; fi
}

[ $# -eq 1 ] || die 'name a commit, or a directory with a build'
root=$(CDPATH='' cd -P "$(dirname "$0")/../../../.." && pwd)

if [ -d "$1" ]; then
    tree=$(CDPATH='' cd -P "$1" && pwd)
else
    tree=$root/cli/target/releases/$1
    if [ ! -e "$tree/built" ]; then
        git -C "$root" cat-file -e "$1^{commit}" 2>/dev/null ||
            die "'$1' is neither a directory nor a commit in the history of $root." \
                "In a shallow clone, run 'git fetch --unshallow'; in a source archive, name a directory with that build."
        rm -rf "$tree"
        mkdir -p "$tree"
        git -C "$root" archive "$1" | tar -x -C "$tree"
        # Today's compiler has warnings that the release's did not.
        sed -i '/<arg>-Werror<\/arg>/d' "$tree/pom.xml"
        # shellcheck disable=SC2086 # QUORATE_MVN may hold options
        ${QUORATE_MVN:-mvn} -B -q -f "$tree/pom.xml" -pl "$(module)" -am -Dmaven.test.skip=true -Dspotless.check.skip=true \
            -Ddist.skip package >&2
        touch "$tree/built"
    fi
fi

prefix=$(module)/target/quorate-$(module)
set -- "$tree/$prefix"-*.jar
for jar; do
    case $jar in *-sources.jar | *-javadoc.jar | *-tests.jar) ;; *) set -- "$jar" ;; esac
done
[ -f "$1" ] || die "$tree has no $prefix-*.jar: run 'mvn -DskipTests package' there"
echo "$1"
