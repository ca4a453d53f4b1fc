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

# Sets $java, its $home and the option $mutation, and refuses a version that is too old.
find_java() {
    if [ -n "${JAVA_HOME:-}" ]; then
        java=$JAVA_HOME/bin/java
        [ -x "$java" ] || die 2 "JAVA_HOME is $JAVA_HOME, which has no bin/java: point it at Java 25 or newer"
    else
        java=$(command -v java) || die 2 "no java on the PATH and no JAVA_HOME: install Java 25 or newer"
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
    [ -n "$major" ] || die 2 "$java does not tell its version: Java 25 or newer is needed"
    [ "$major" -ge 25 ] || die 2 "$java is Java $version: 25 or newer is needed, set JAVA_HOME to one"
    # Quorate replaces final fields of Ratis. Java 26 warns of that without this option, which Java 25 does not know.
    mutation=
    [ "$major" -lt 26 ] || mutation=--enable-final-field-mutation=ALL-UNNAMED
}

# Without these options, Java warns about RocksDB and Ratis' network library at each start. An AOT cache must be made with them.
access='--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow'

# The JVM reads the first of these before its command line, so the launcher's options would override them.
early_options=" ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}"
user_options="$early_options ${QUORATE_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

# Succeeds if the options in $1 name a file of options, which may contain any option.
names_option_file() {
    case $1 in
        *[[:space:]]@* | *VMOptionsFile=* | *-XX:Flags=*) return 0 ;;
    esac
    return 1
}

# Sets $quick to the options with which a short run starts fastest, except where the user has chosen. The JVM refuses two collectors.
choose_quick_options() {
    quick=
    if names_option_file "$user_options"; then
        return
    fi
    case $user_options in
        *Tiered*) ;;
        *) quick=-XX:TieredStopAtLevel=1 ;;
    esac
    case $user_options in
        *-XX:[+-]Use*GC* | *AggressiveHeap*) ;;
        *) quick="$quick -XX:+UseSerialGC" ;;
    esac
}

# Sets $inlining to limits with which the optimizing compiler finishes sooner. They are for machines with few cores, where it competes
# with the node for minutes. Only HotSpot's server VM knows them, and any choice of the user about inlining replaces all of them.
choose_inlining_options() {
    inlining=
    case $user_options in
        *-XX:*Inline*) return ;;
    esac
    cores=$(nproc 2>/dev/null) || return 0
    if [ "$cores" -le 2 ] && [ -d "$home/lib/server" ] && ! names_option_file "$user_options"; then
        inlining='-XX:MaxInlineLevel=3 -XX:FreqInlineSize=70 -XX:InlineSmallCode=700'
    fi
}

# The JVM's own log is written by a separate thread, so that a full pipe does not stop the JVM.
unblocked=-Xlog:async

# Shows on descriptor 3 the steps that process $1 writes to the file $2. Without a new step, the process prints its threads and is killed.
watch_steps() {
    seconds=0 idle=0 last=
    while [ $((idle += 1)) -le 180 ]; do
        sleep 1
        kill -0 "$1" 2>/dev/null || return 0
        step=$(sed -n '/^step /h;${x;p;}' "$2" 2>/dev/null) || return 0
        [ "$step" = "$last" ] || idle=0
        last=$step
        [ $(((seconds += 1) % 10)) -ne 0 ] || printf 'quorate: recording classes, %s\n' "${step:-starting}" >&3
    done
    echo 'no progress for three minutes'
    kill -QUIT "$1"
    sleep 1
    kill -9 "$1"
}

# Prints a checksum of the jars of the installation $1, which is the same for a copy of it. The end of a jar lists the checksums of its
# entries, so the rest need not be read.
jar_content() (
    set +f
    cd "$1" && tail -c 524288 quorate.jar lib/*.jar 2>/dev/null | cksum
)

# Prints a checksum of the inodes of those jars, which is quicker to get, and changes with each write. It fails where stat has no -c.
jar_inodes() (
    set +f
    cd "$1" && inodes=$(TZ=UTC0 stat -L -c '%n %i %s %z' quorate.jar lib/*.jar 2>/dev/null) && echo "$inodes" | cksum
)

# Succeeds if the jars of the installation $1 are those that its archive was made from. The JVM cannot be trusted with that: it compares
# modification times, which are the same in all builds, and Java 25.0.0 to 25.0.3 compare nothing for an AOT cache (JDK-8377932).
stamp_fits() {
    [ -r "$1/quorate.stamp" ] && { read -r content && read -r inodes; } <"$1/quorate.stamp" || return 1
    [ "$inodes" = "$(jar_inodes "$1")" ] || [ "$content" = "$(jar_content "$1")" ]
}

# Runs a small cluster from the installation $1, and writes the classes that it loads to the file $archive in it: quorate.aot (an AOT
# cache, which also holds profiles for the compilers), or on request quorate.jsa (class data sharing). It also writes
# quorate.stamp. Progress goes to descriptor 3. The archive is replaced by a rename, because running nodes have it mapped.
archive_classes() {
    installation=$1
    scratch=$installation/rehearsal
    if [ "${QUORATE_ARCHIVE:-}" != classes ]; then
        archive=quorate.aot
        # Cached adapters are machine code for this processor, and a container image may run on another one.
        set -- -XX:AOTCacheOutput="$scratch/$archive" -Xmx512m -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
    else
        archive=quorate.jsa
        choose_quick_options
        # shellcheck disable=SC2086 # several options are meant to be split
        set -- -XX:ArchiveClassesAtExit="$scratch/$archive" $quick
    fi
    rm -rf "$scratch"
    mkdir "$scratch" && touch "$scratch/steps" || return
    inodes=$(jar_inodes "$installation") || inodes=unknown
    printf '%s\n' "$(jar_content "$installation")" "$inodes" >"$scratch/quorate.stamp" || return
    # The user's credentials are for another cluster.
    # shellcheck disable=SC2086 # several options are meant to be split
    env -u QUORATE_TLS_CA -u QUORATE_TLS_CERT -u QUORATE_TLS_KEY -u QUORATE_TOKEN -u QUORATE_TOKEN_FILE \
        "$java" "$@" $access $mutation -Xlog:disable \
        -cp "$installation/quorate.jar" io.quorate.cli.rehearsal.Rehearsal "$scratch/nodes" </dev/null >>"$scratch/steps" &
    rehearsal=$!
    watch_steps $rehearsal "$scratch/steps" &
    wait $rehearsal && [ -s "$scratch/$archive" ] && rm -f "$installation/quorate.jsa" "$installation/quorate.aot" &&
        mv "$scratch/quorate.stamp" "$installation/" && mv "$scratch/$archive" "$installation/$archive" && status=0 || status=$?
    rehearsal=
    cat "$scratch/steps"
    rm -rf "$scratch"
    return "$status"
}

# Fails, and tells the operator of a node that the archive $1 is left out. Other commands stay silent, because scripts read their output.
report_stale() {
    [ "$command" != node ] || printf 'quorate: %s does not fit the jars and is ignored; run quorate-optimize again\n' "$1" >&2
    return 1
}

# Succeeds if the installation $1 has an AOT cache that this JVM may be given. The JVM would refuse to start with both that cache and
# an option of class data sharing, which a file of options might contain too.
has_aot_cache() {
    case $user_options in
        *-Xshare:* | *SharedArchive* | *ArchiveClasses* | *ClassList* | *-XX:AOT*) return 1 ;;
    esac
    ! names_option_file "$user_options" && [ -s "$1/quorate.aot" ] || return 1
    stamp_fits "$1" || report_stale "$1/quorate.aot"
}

# Succeeds if the installation $1 has a class archive, and the user has not set up class data sharing in another way.
has_class_archive() {
    case $user_options in
        *-Xshare:o* | *SharedArchive* | *ArchiveClasses* | *-XX:AOT*) return 1 ;;
    esac
    [ -s "$1/quorate.jsa" ] || return 1
    [ ! -e "$1/quorate.stamp" ] || stamp_fits "$1" || report_stale "$1/quorate.jsa"
}

# Sets $quiet to the options that silence the JVM's log tags in $1, and that keep the logs which the user has asked for.
choose_quiet_options() {
    quiet=-Xlog:$1
    case $early_options in
        *-Xlog* | *-verbose*) ;;
        *) names_option_file "$early_options" || quiet="-Xlog:disable -Xlog:all=error:stderr -Xlog:$1:stderr" ;;
    esac
}

# Replaces this shell with the command of the installation $1. The other arguments are the user's.
# shellcheck disable=SC2086 # several options are meant to be split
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
    # The user's options come last, so that they win. A star in an option is not a file pattern.
    set -f
    set -- ${QUORATE_JAVA_OPTS:-} -jar "$installation/quorate.jar" "$@"
    # Short commands start fastest with the quick compiler only; long-running ones need both compilers.
    case $command in
        node) choose_inlining_options && set -- $unblocked $inlining "$@" ;;
        bench) case " $* " in *' bench figures '*) choose_inlining_options && set -- $inlining "$@" ;; esac ;;
        backup) ;;
        *) choose_quick_options && set -- $quick "$@" ;;
    esac
    # The JVM ignores a class archive that another JVM made, and would say so at each command.
    if has_aot_cache "$installation"; then
        choose_quiet_options 'cds*=off,aot*=off'
        set -- -XX:AOTCache="$installation/quorate.aot" $quiet "$@"
    elif has_class_archive "$installation"; then
        choose_quiet_options 'cds*=off'
        set -- -XX:SharedArchiveFile="$installation/quorate.jsa" -Xshare:auto $quiet "$@"
    fi
    # glibc makes up to eight arenas per core, and each keeps the freed RocksDB memtables of its own threads.
    export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-4}"
    export QUORATE_HOME="${root:?}"
    exec "$java" $access $mutation "$@"
}
