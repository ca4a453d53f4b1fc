#!/bin/sh
# Lets an earlier build write a fixture for StoredDataTest: NAME/data.zip and NAME/checks.txt, beside this script. It needs faketime.
#
#   write-data.sh NAME [BUILD]    BUILD is what release.sh takes; by default the commit NAME
#
# A NAME that ends in -base selects the features of releases 0.1 and 0.2, a46c7165 those of feature level 9, 70b7030e those of
# level 10, 3566c99a the formats that release 0.5 added, be04a62b those of release 0.6, level-11 migrations and tables, dd172a67
# the tables, archives, backups and standbys of release 0.7, level-13 the counts of messages, their losses and corrected rows,
# 491cf1a4 the messages and the backfill of release 0.8, and f9362398 the callers, journals, renames and drops of release 0.9.
# f9362398-moves has the moves of replicas that release 0.9 left unfinished; give it the BUILD f9362398.
# level-14 has the users, idempotency keys, outboxes, captures, traces, origins, cursors and purges of feature level 14.
# Any other NAME needs a program in writer, and a line of its own below.
set -eu

here=$(CDPATH='' cd -P "$(dirname "$0")" && pwd)
name=${1:?usage: write-data.sh NAME [BUILD]}
if [ -e "$here/$name/data.zip" ]; then
    echo "write-data.sh: $here/$name/data.zip exists. A fixture is never replaced; give the new one another name." >&2
    exit 2
fi
jar=$(sh "$here/release.sh" "${2:-$name}")
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

set -- WriteData EngineData OperationsData LevelNineData UnfinishedWork Tally
case $name in
    *-base) main=WriteData applications=Tally ;;
    a46c7165) main=LevelNineData applications=Tally ;;
    70b7030e) main=LevelTenData applications='Tally Versioned' && set -- "$@" LevelTenData LevelTenBackups Versioned ;;
    3566c99a) main=ProtectionData applications=Tally && set -- "$@" ProtectionData ;;
    level-11) main=LevelElevenData applications=Shelves && set -- "$@" LevelElevenData Shelves ;;
    be04a62b) main=ReleaseSixData applications=Tally && set -- "$@" ReleaseSixData ;;
    dd172a67) main=ReleaseSevenData applications=Shelves && set -- "$@" ReleaseSevenData Shelves ;;
    level-13) main=LevelThirteenData applications=Purses && set -- WriteData EngineData OperationsData LevelThirteenData Purses ;;
    491cf1a4) main=ReleaseEightData applications='Purses Prices Shelves' && set -- "$@" ReleaseEightData Purses Prices Shelves ;;
    f9362398)
        main=ReleaseNineData applications='Purses Parcels Stalls Shelves'
        set -- WriteData EngineData OperationsData ReleaseNineData RewindData RelabelData CallerData LastingCertificates \
            Purses Parcels Stalls Shelves
        ;;
    f9362398-moves) main=UnfinishedMoves applications=Turnstile && set -- WriteData EngineData OperationsData UnfinishedMoves Turnstile ;;
    level-14)
        main=LevelFourteenData applications=Workshop
        set -- WriteData EngineData OperationsData LevelFourteenData Checks OriginData OutboxData RowData PurgeData UserData \
            LastingCertificates Workshop
        ;;
    *) echo "write-data.sh: no program writes the fixture $name. Add one to writer, and name it in this script." >&2 && exit 2 ;;
esac
for class; do
    shift
    set -- "$@" "$here/writer/$class.java"
done

# The writers read answers with this tree's Jackson, which releases before 0.10 lack.
# shellcheck disable=SC2086 # QUORATE_MVN may hold options
${QUORATE_MVN:-mvn} -B -q -f "$here/../../../../pom.xml" -pl state-machine/client -am compile dependency:build-classpath \
    -DincludeGroupIds=tools.jackson,com.fasterxml.jackson.core -Dmdep.outputFile="$work/libraries"
jar=$(cat "$work/libraries"):$jar

# The nodes need the merge function on their class path, and the applications in a jar of their own.
tests=$here/../java/io/quorate/cli/compatibility
"${bin}javac" -proc:none -cp "$jar" -d "$work/writer" "$@" "$here/../programs/AccountBook.java" \
    "$tests/DataProbe.java" "$tests/HttpProbe.java" "$tests/JsonMatch.java" "$tests/LetterUnion.java" "$tests/LogDigest.java"
mkdir -p "$work/tally/META-INF/services" "$work/tally/fixture"
services=$work/tally/META-INF/services/io.quorate.statemachine.app.Application
for class in $applications; do
    mv "$work/writer/fixture/$class"*.class "$work/tally/fixture/"
    echo "fixture.$class" >>"$services"
done
mv "$work"/writer/AccountBook*.class "$work/tally/"
echo AccountBook >>"$services"
"${bin}jar" --create --no-manifest --file "$work/tally.jar" -C "$work/tally" .

classes=$jar:$work/writer:$here/../resources
[ "$applications" != Shelves ] || classes=$classes:$work/tally.jar # These writers encode requests with the application's schema.

# A gossip replica refuses writes while its clock is earlier than its data. Backdated data also passes where the clock is wrong.
FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 faketime -m -f -3y \
    "${bin}java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classes" \
    "fixture.$main" "$here/$name" "$work/tally.jar"
