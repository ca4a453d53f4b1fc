# shellcheck shell=sh
# Finds Java and starts Quorate in it. Both ./quorate of the source tree and the scripts of the distribution source this file, after
# they have set $root to their top directory. An "installation" is a directory with quorate.jar, lib/ and perhaps a class archive.

# The JVM reads arguments and file names in the locale's character set. Cron, systemd and containers often have no locale, or name
# one that is not installed, which "locale" warns of.
if [ "$(locale charmap 2>&1)" != UTF-8 ] && [ "$(uname)" != Darwin ]; then
    LC_ALL=C.UTF-8
    export LC_ALL
fi

die() {
    status=$1
    shift
    printf 'quorate: %s\n' "$*" >&2
    exit "$status"
}

# Sets $java, its $home, its $major version, and the $access options that it needs.
find_java() {
    if [ -n "${JAVA_HOME:-}" ]; then
        java=$JAVA_HOME/bin/java
        [ -x "$java" ] || die 2 "JAVA_HOME is $JAVA_HOME, which has no bin/java: point it at Java 17 or newer"
    else
        java=$(command -v java) || die 2 "no java on the PATH and no JAVA_HOME: install Java 17 or newer"
    fi
    # A JDK says its version in a file, which is faster to read than to start it.
    home=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$java")")")}
    version=
    if [ -r "$home/release" ]; then
        version=$(sed -n 's/^JAVA_VERSION="\([^"]*\)".*/\1/p' "$home/release")
    fi
    if [ -z "$version" ]; then
        version=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p')
    fi
    major=${version#1.}
    major=${major%%[!0-9]*}
    [ -n "$major" ] || die 2 "$java does not tell its version: Java 17 or newer is needed"
    [ "$major" -ge 17 ] || die 2 "$java is Java $version: 17 or newer is needed, set JAVA_HOME to one"
    # Without these options, Java 24 and newer warn about Ratis' network library at each start. An AOT cache must be made with them.
    access=
    [ "$major" -lt 24 ] || access='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'
}

# Runs a small cluster from the installation $1, and writes the classes that it loads to the file $archive in it: quorate.jsa (class
# data sharing), or from Java 25 on quorate.aot (an AOT cache, which also holds profiles for the compilers).
# After a minute, the cluster prints its threads and is killed. The file is replaced by a rename, because running nodes have it mapped.
archive_classes() {
    installation=$1
    scratch=$installation/rehearsal
    if [ "$major" -ge 25 ] && [ "${QUORATE_ARCHIVE:-}" != classes ]; then
        archive=quorate.aot
        # Cached adapters are machine code for this processor, and a container image may run on another one.
        set -- -XX:AOTCacheOutput="$scratch/$archive" -Xmx512m -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
    else
        archive=quorate.jsa
        set -- -XX:ArchiveClassesAtExit="$scratch/$archive" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
    fi
    rm -rf "$scratch"
    mkdir "$scratch" || return
    # The user's credentials are for another cluster.
    # shellcheck disable=SC2086 # several options are meant to be split
    env -u QUORATE_TLS_CA -u QUORATE_TLS_CERT -u QUORATE_TLS_KEY -u QUORATE_TOKEN -u QUORATE_TOKEN_FILE \
        "$java" "$@" $access -Xlog:disable \
        -cp "$installation/quorate.jar" io.quorate.cli.rehearsal.Rehearsal "$scratch/nodes" </dev/null &
    rehearsal=$!
    (
        seconds=0
        while [ $((seconds += 1)) -le 60 ]; do
            sleep 1
            kill -0 $rehearsal 2>/dev/null || exit 0
        done
        echo 'not done within a minute'
        kill -QUIT $rehearsal
        sleep 1
        kill -9 $rehearsal
    ) &
    wait $rehearsal && [ -s "$scratch/$archive" ] && rm -f "$installation/quorate.jsa" "$installation/quorate.aot" &&
        mv "$scratch/$archive" "$installation/$archive" && status=0 || status=$?
    rehearsal=
    rm -rf "$scratch"
    return "$status"
}

# Succeeds if the installation $1 has an AOT cache that this JVM may be given. The JVM would refuse to start with both that cache and
# an option of class data sharing, which a file of options might contain too.
has_aot_cache() {
    case " ${QUORATE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *-Xshare:* | *SharedArchive* | *ArchiveClasses* | *ClassList* | *-XX:AOT* | *' @'* | *VMOptionsFile=* | *-XX:Flags=*) return 1 ;;
    esac
    [ "$major" -ge 25 ] && [ -s "$1/quorate.aot" ]
}

# Replaces this shell with the command of the installation $1. The other arguments are the user's.
launch() {
    installation=$1
    shift
    command=
    for word; do
        case $word in
            -*) ;;
            *) command=$word && break ;;
        esac
    done
    set -- -jar "$installation/quorate.jar" "$@"
    # Short commands start fastest with the quick compiler only; long-running ones need both compilers.
    case $command in
        node | bench) ;;
        *) set -- -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@" ;;
    esac
    # The JVM ignores a class archive that another JVM made, and would say so at each command.
    if has_aot_cache "$installation"; then
        set -- -XX:AOTCache="$installation/quorate.aot" -Xlog:disable -Xlog:all=error:stderr '-Xlog:cds*=off,aot*=off:stderr' "$@"
    elif [ -s "$installation/quorate.jsa" ]; then
        set -- -XX:SharedArchiveFile="$installation/quorate.jsa" -Xshare:auto \
            -Xlog:disable -Xlog:all=error:stderr '-Xlog:cds*=off:stderr' "$@"
    fi
    # glibc makes up to eight arenas per core, and each keeps the freed RocksDB memtables of its own threads.
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-4}"
    export QUORATE_HOME="${root:?}"
    # shellcheck disable=SC2086 # several options are meant to be split
    exec "$java" ${QUORATE_JAVA_OPTS:-} $access "$@"
}
