#!/usr/bin/env bash
# Measures typed tables on three local nodes:  bench/tables/measure.sh ledger|import|messages
#   ledger   runs the ledger on bytes and on tables in turn, ROUNDS times, each with a WARMUP and a DURATION in seconds
#   import   imports accounts from JSON Lines, restarts the nodes with a version that has an index, and builds it
#   messages runs transfers within a shard and across two in turn, ROUNDS times after a warm-up, each for a DURATION
# SIZE_MIB is the size of the accounts together, and each node has a heap of 512 MiB. The ports from PORT + 1 to PORT + 3 must be free.
# It takes the application from the test classes of bench, so run `mvn -B -DskipTests package` first.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
: "${SIZE_MIB:=1024}" "${ROUNDS:=3}" "${WARMUP:=45}" "${DURATION:=20}" "${PORT:=17000}" "${CLASSES:=$root/bench/target/test-classes}"
unset QUORATE_SERVER QUORATE_TLS_CA QUORATE_TLS_CERT QUORATE_TLS_KEY
package=io.quorate.bench.tables
inlining=(-XX:MaxInlineLevel=3 -XX:FreqInlineSize=70 -XX:InlineSmallCode=700)
export QUORATE_JAVA_OPTS="-Xmx512m ${inlining[*]}"

fail() {
    echo "measure.sh: $*" >&2
    exit 1
}

[[ ${1:-} == @(ledger|import|messages) ]] || fail "name what to measure: ledger, import or messages"
[[ -d $CLASSES/${package//.//} ]] || fail "$CLASSES lacks the application; run mvn -B -DskipTests package"
work=$(mktemp -d)
declare -A nodes=()
trap '{ for pid in "${nodes[@]}"; do kill -9 "$pid"; done; wait; } 2>/dev/null; rm -rf "$work"' EXIT

quorate() { "$root/quorate" "$@"; }

# Writes the jar $1, whose application is the class $2.
make_jar() {
    mkdir -p "$work/jar/META-INF/services"
    echo "$package.$2" >"$work/jar/META-INF/services/io.quorate.statemachine.app.Application"
    echo "$package.TableLedgerLoad" >"$work/jar/META-INF/services/io.quorate.statemachine.app.WorkloadGenerator"
    "${JAVA_HOME:+$JAVA_HOME/bin/}jar" cf "$work/$1" -C "$CLASSES" "${package//.//}" -C "$work/jar" META-INF/services
}

ledger() {
    for round in $(seq "$ROUNDS"); do
        for workload in ledger "$work/first.jar"; do
            echo "round $round, on $([[ $workload == ledger ]] && echo bytes || echo tables):"
            quorate bench append --workload "$workload" --param "size=${SIZE_MIB}MiB" --clients 256 --dir "$work" \
                --warmup-min "$WARMUP" --warmup-max "$WARMUP" --duration "$DURATION" "${inlining[@]/#/--jvm-arg=}"
        done
    done
}

# Starts node $1 with the jar $2, after stopping it if it runs.
start() {
    if [[ -n ${nodes[$1]:-} ]]; then
        kill "${nodes[$1]}"
        wait "${nodes[$1]}" || true
    fi
    printf 'node: n%s\nlisten: "127.0.0.1:%s"\ndataDirectory: n%s\napplications: [%s]\n' "$1" $((PORT + $1)) "$1" "$2" >"$work/n$1.yaml"
    : >"$work/n$1.log"
    "$root/quorate" node --config "$work/n$1.yaml" >>"$work/n$1.log" 2>&1 &
    nodes[$1]=$!
    until grep -q 'runs at' "$work/n$1.log"; do
        kill -0 "${nodes[$1]}" || fail "node $1 did not start: $(tail -n 5 "$work/n$1.log")"
        sleep 0.2
    done
}

# Prints the seconds since $2, and the most memory that any node has had.
report() {
    local peak
    peak=$(for pid in "${nodes[@]}"; do awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$pid/status"; done | sort -n | tail -n 1)
    echo "$1 took $((SECONDS - $2)) s; the peak resident memory of a node was $peak MiB"
}

import() {
    local rows=$((SIZE_MIB * 4096)) began indexed build
    # A line of 332 characters is 249 bytes, so a row has about the ledger's 256.
    head -c $((rows * 249)) /dev/urandom | base64 -w 332 |
        awk '{ printf "{\"number\":%d,\"balance\":%d,\"padding\":\"%s\"}\n", NR - 1, rand() * 1000000, $0 }' >"$work/accounts.jsonl"
    export QUORATE_SERVER=127.0.0.1:$((PORT + 1)),127.0.0.1:$((PORT + 2)),127.0.0.1:$((PORT + 3))
    for node in 1 2 3; do start $node first.jar; done
    quorate init --voters 3 >/dev/null
    quorate shards create accounts --application table-ledger >/dev/null

    began=$SECONDS
    quorate tables import accounts accounts --input "$work/accounts.jsonl"
    report "The import" $began

    make_jar second.jar 'TableLedger$Indexed'
    for node in 1 2 3; do start $node second.jar; done
    began=$SECONDS
    quorate shards upgrade accounts --timeout 60m
    until quorate tables list accounts | grep -q 'by-balance.*ready'; do
        ((SECONDS - began < 3600)) || fail "the index is not ready after an hour: $(quorate status)"
        sleep 5
    done
    report "The upgrade with its index" $began

    read -r build <"$root/target/dist/current"
    indexed=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$root/target/dist/$build/quorate.jar:$work/second.jar" \
        "$package.TableLedger\$Indexed" "127.0.0.1:$((PORT + 1))" accounts 2>/dev/null | tail -n 1)
    [[ $indexed == "$rows" ]] || fail "the index has $indexed entries, but the table should have $rows rows"
    echo "The index has all $rows rows."
    quorate status
}

messages() {
    local build
    make_jar crossing.jar CrossingLedger
    export QUORATE_SERVER=127.0.0.1:$((PORT + 1)),127.0.0.1:$((PORT + 2)),127.0.0.1:$((PORT + 3))
    for node in 1 2 3; do start $node crossing.jar; done
    quorate init --voters 3 >/dev/null
    printf '%s\n' 'shards: {low: {application: crossing-ledger, voters: 3}, high: {application: crossing-ledger, voters: 3}}' \
        'routes: {ledger: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}' >"$work/topology.yaml"
    quorate topology apply "$work/topology.yaml" --yes >/dev/null
    read -r build <"$root/target/dist/current"
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" "${inlining[@]}" -cp "$root/target/dist/$build/quorate.jar:$work/crossing.jar" \
        "$package.CrossingLedger" "127.0.0.1:$((PORT + 1))" $((SIZE_MIB * 4096)) "$ROUNDS" "$DURATION" | grep -E '^(round|The)'
    quorate status
}

make_jar first.jar TableLedger
"$1"
