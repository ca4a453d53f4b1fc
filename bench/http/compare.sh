#!/usr/bin/env bash
# Compares the HTTP API with etcd's HTTP gateway:  bench/http/compare.sh [raft|paxos|etcd]...
# Each system in turn gets three new servers on loopback, and wrk holds 256 connections to the leader. It needs wrk, curl and etcd.
# WARMUP and DURATION are the seconds of each kind of request, and the ports from PORT to PORT + 13 must be free.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
quorate=$here/../../quorate
: "${WARMUP:=60}" "${DURATION:=3}" "${ROUNDS:=4}" "${PORT:=17000}"
export QUORATE_JAVA_OPTS=${QUORATE_JAVA_OPTS:--Xmx512m}
unset QUORATE_SERVER QUORATE_TLS_CA QUORATE_TLS_CERT QUORATE_TLS_KEY

fail() {
    echo "compare.sh: $*" >&2
    exit 1
}

(($# > 0)) || set -- raft paxos etcd
for system; do
    [[ $system == @(raft|paxos|etcd) ]] || fail "unknown system '$system'; use raft, paxos or etcd"
    [[ $system != etcd ]] || command -v etcd >/dev/null || fail "etcd is not installed"
done
for program in wrk curl; do
    command -v $program >/dev/null || fail "$program is not installed"
done

work=$(mktemp -d)
servers=()
stop_servers() {
    if ((${#servers[@]} > 0)); then
        { kill -9 "${servers[@]}" || true; wait "${servers[@]}"; } 2>/dev/null || true
    fi
    servers=()
}
trap 'stop_servers; rm -rf "$work"' EXIT

await() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        ((SECONDS < deadline)) || fail "the servers did not start: $(tail -n 5 "$data"/*.log)"
        sleep 0.2
    done
}

peer() { echo "127.0.0.1:$((PORT + $1))"; }
http() { echo "127.0.0.1:$((PORT + 10 + $1))"; }

start_quorate() {
    for i in 1 2 3; do
        printf 'node: n%s\nlisten: %s\nhttp: %s\ndataDirectory: n%s\n' $i "$(peer $i)" "$(http $i)" $i >"$data/n$i.yaml"
        "$quorate" node --config "$data/n$i.yaml" >"$data/n$i.log" 2>&1 &
        servers+=($!)
    done
    for i in 1 2 3; do await grep -qs 'runs at' "$data/n$i.log"; done
    cat >"$data/cluster.yaml" <<END
shards: {shard: {voters: [n1, n2, n3], consensus: $1}}
routes: {route: {ranges: [{shard: shard}]}}
END
    local cluster=(--server "$(peer 1),$(peer 2),$(peer 3)" --timeout 2m)
    {
        "$quorate" init "${cluster[@]}" \
            && "$quorate" topology apply "$data/cluster.yaml" --yes "${cluster[@]}" \
            && "$quorate" leader transfer shard n1 "${cluster[@]}"
    } >"$data/setup" 2>&1 || fail "the cluster was not set up: $(cat "$data/setup")"
    api=quorate
    warmup=$(((WARMUP + 1) / 2))
    names=(shard route)
    declare -gA urls=([shard]="http://$(http 1)/api/v1/shards/shard/keys/" [route]="http://$(http 1)/api/v1/shards/route/keys/")
}

find_etcd_leader() {
    for i in 1 2 3; do
        if curl -sf -m 5 --noproxy '*' -d '{}' "http://$(http $i)/v3/maintenance/status" | grep -qE '"member_id":("[0-9]+").*"leader":\1'; then
            declare -gA urls=([gateway]="http://$(http $i)/")
            return 0
        fi
    done
    return 1
}

start_etcd() {
    for i in 1 2 3; do
        etcd --name=n$i --data-dir="$data/n$i" --pre-vote=true --logger=zap --log-level=error \
            --listen-client-urls="http://$(http $i)" --advertise-client-urls="http://$(http $i)" \
            --listen-peer-urls="http://$(peer $i)" --initial-advertise-peer-urls="http://$(peer $i)" \
            --initial-cluster="n1=http://$(peer 1),n2=http://$(peer 2),n3=http://$(peer 3)" >"$data/n$i.log" 2>&1 &
        servers+=($!)
    done
    await find_etcd_leader
    api=etcd
    warmup=5 # It has no JIT compiler, and each put adds a revision to its store.
    names=(gateway)
}

# load LABEL METHOD NAME SECONDS
load() {
    printf '%-6s %-8s %s %-8s' "$system" "$1" "$2" "$3"
    wrk -t1 -c256 -d"$4s" --timeout 10s -s "$here/requests.lua" "${urls[$3]}" -- $api "$2" | sed -n 's/^result//p'
}

for system; do
    data=$(mktemp -d -p "$work")
    if [[ $system == etcd ]]; then start_etcd; else start_quorate "$system"; fi
    for method in put get; do
        for name in "${names[@]}"; do load warm-up $method "$name" "$warmup"; done
    done
    for method in put get; do
        for round in $(seq "$ROUNDS"); do
            # The order alternates, because a node is still getting faster.
            for ((i = 0; i < ${#names[@]}; i++)); do
                load "round $round" $method "${names[(i + round + 1) % ${#names[@]}]}" "$DURATION"
            done
        done
    done
    stop_servers
    rm -rf "$data"
done
