#!/usr/bin/env bash
# Compares the HTTP API with etcd's HTTP gateway:  bench/http/compare.sh [raft|paxos|etcd]...
# Each system in turn gets three new servers, and wrk connects to the leader. It needs wrk, curl and etcd. These variables change it:
#   TLS=1         HTTPS with a token, and mutual TLS between the servers
#   ROUND_TRIP    the milliseconds between servers, which need TLS=1, root, Python 3 and iproute2; the default is loopback
#   CONNECTIONS   of the loads put and get
#   WARMUP        the seconds of put, and of get, before the measurement; the other loads warm up for a sixth of it
#   DURATION      the seconds of each load in each of the ROUNDS
#   PORT          the ports from it to PORT + 13 must be free
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
quorate=$here/../../quorate
: "${WARMUP:=60}" "${DURATION:=3}" "${ROUNDS:=4}" "${PORT:=17000}" "${CONNECTIONS:=256}" "${TLS:=0}" "${ROUND_TRIP:=0}"
export QUORATE_JAVA_OPTS=${QUORATE_JAVA_OPTS:--Xmx512m}
unset QUORATE_SERVER QUORATE_TLS_CA QUORATE_TLS_CERT QUORATE_TLS_KEY TOKEN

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

[[ $TLS == [01] ]] || fail "TLS must be 0 or 1, not '$TLS'"
[[ $ROUND_TRIP =~ ^(0|[1-9][0-9]{0,2})$ ]] || fail "ROUND_TRIP must be from 0 to 999 milliseconds, not '$ROUND_TRIP'"
((ROUND_TRIP == 0 || TLS)) || fail "ROUND_TRIP needs TLS=1, because a node serves keys beyond loopback only with TLS"
if ((ROUND_TRIP > 0)) && [[ -z ${COMPARE_APART:-} ]]; then
    "$quorate" --version >/dev/null # A build may need the network.
    COMPARE_APART=1 exec unshare --net --mount python3 "$here/../src/main/resources/io/quorate/bench/system/distance.py" \
        "$ROUND_TRIP" bash "${BASH_SOURCE[0]}" "$@"
fi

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

host() { if ((ROUND_TRIP > 0)); then echo "10.77.0.$1"; else echo 127.0.0.1; fi; }
peer() { echo "$(host "$1"):$((PORT + $1))"; }
http() { echo "$(host "$1"):$((PORT + 10 + $1))"; }

# serve NUMBER COMMAND...
serve() {
    local enter=()
    ((ROUND_TRIP == 0)) || enter=(nsenter "--net=/run/netns/n$1")
    "${enter[@]}" "${@:2}" >"$data/n$1.log" 2>&1 &
    servers+=($!)
}

scheme=http
if ((TLS)); then
    scheme=https
    "$quorate" certs init "$work/tls" --hosts "n1=$(host 1),n2=$(host 2),n3=$(host 3)" >/dev/null
    "$quorate" certs token load --role writer --save "$work/token" >>"$work/tls/access.yaml" 2>/dev/null
    TOKEN=$(<"$work/token")
    export TOKEN QUORATE_TLS_CA=$work/tls/ca.crt QUORATE_TLS_CERT=$work/tls/operator.crt QUORATE_TLS_KEY=$work/tls/operator.key
    export CURL_CA_BUNDLE=$work/tls/ca.crt
fi

start_quorate() {
    for i in 1 2 3; do
        printf 'node: n%s\nlisten: %s\nhttp: %s\ndataDirectory: n%s\n' $i "$(peer $i)" "$(http $i)" $i >"$data/n$i.yaml"
        ((!TLS)) || cat "$work/tls/n$i.snippet.yaml" >>"$data/n$i.yaml"
        serve $i "$quorate" node --config "$data/n$i.yaml"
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
    declare -gA urls=([shard]="$scheme://$(http 1)/api/v1/shards/shard/keys/" [route]="$scheme://$(http 1)/api/v1/shards/route/keys/")
}

find_etcd_leader() {
    for i in 1 2 3; do
        if curl -sf -m 5 --noproxy '*' -d '{}' "$scheme://$(http $i)/v3/maintenance/status" | grep -qE '"member_id":("[0-9]+").*"leader":\1'; then
            declare -gA urls=([gateway]="$scheme://$(http $i)/")
            return 0
        fi
    done
    return 1
}

start_etcd() {
    for i in 1 2 3; do
        local files=$work/tls/n$i secured=()
        ((!TLS)) || secured=(--cert-file="$files.crt" --key-file="$files.key" --peer-cert-file="$files.crt" --peer-key-file="$files.key"
            --peer-trusted-ca-file="$work/tls/ca.crt" --peer-client-cert-auth)
        serve $i etcd --name=n$i --data-dir="$data/n$i" --pre-vote=true --logger=zap --log-level=error "${secured[@]}" \
            --listen-client-urls="$scheme://$(http $i)" --advertise-client-urls="$scheme://$(http $i)" \
            --listen-peer-urls="$scheme://$(peer $i)" --initial-advertise-peer-urls="$scheme://$(peer $i)" \
            --initial-cluster="n1=$scheme://$(peer 1),n2=$scheme://$(peer 2),n3=$scheme://$(peer 3)"
    done
    await find_etcd_leader
    api=etcd
    warmup=5 # It has no JIT compiler, and each put adds a revision to its store.
    names=(gateway)
}

# load LABEL put|get|one|connect NAME SECONDS
load() {
    local connections=$CONNECTIONS requests=("$2")
    case $2 in
        one) connections=1 requests=(put) ;;
        connect) connections=8 requests=(get close) ;;
    esac
    printf '%-6s %-8s %-7s %-8s' "$system" "$1" "$2" "$3"
    wrk -t1 -c"$connections" -d"$4s" --timeout 10s -s "$here/requests.lua" "${urls[$3]}" -- $api "${requests[@]}" | sed -n 's/^result//p'
}

for system; do
    data=$(mktemp -d -p "$work")
    if [[ $system == etcd ]]; then start_etcd; else start_quorate "$system"; fi
    for method in put get; do
        for name in "${names[@]}"; do load warm-up $method "$name" "$warmup"; done
    done
    for kind in connect one; do load warm-up $kind "${names[0]}" $(((warmup + 2) / 3)); done
    for round in $(seq "$ROUNDS"); do
        for method in put get; do
            # The order alternates, because a node is still getting faster.
            for ((i = 0; i < ${#names[@]}; i++)); do
                load "round $round" $method "${names[(i + round + 1) % ${#names[@]}]}" "$DURATION"
            done
        done
        for kind in connect one; do load "round $round" $kind "${names[0]}" "$DURATION"; done
    done
    stop_servers
    rm -rf "$data"
done
