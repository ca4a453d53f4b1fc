#!/bin/sh
# Restarts all pods of kubernetes.yaml or the chart with their current settings:  sh restart-pods.sh [KUBECTL OPTIONS]
#
# Pods are evicted, so the disruption budget lets a ready pod go only while all others are ready. While several pods are unready, the
# budget lets none go, because an unready pod may still vote. The script then deletes unready pods itself, one at a time: first those
# that do not run, and each only after all earlier replacements are ready, or have run for SETTLE_SECONDS.
set -eu

settle=${SETTLE_SECONDS:-60}
kubectl "$@" get poddisruptionbudget quorate >/dev/null
namespace=$(kubectl "$@" get statefulset quorate -o 'jsonpath={.metadata.namespace}')
fields='{.metadata.name},{.metadata.uid},{.status.conditions[?(@.type=="Ready")].status},{.status.phase}'
fields=$fields',{.status.containerStatuses[0].started},{.status.containerStatuses[0].restartCount},{.metadata.deletionTimestamp}'
list() {
    kubectl "$@" get pods -l app.kubernetes.io/name=quorate -o "jsonpath={range .items[*]}$fields {end}"
}

# Succeeds if the pod $name with $uid is going. The first argument is evict or delete.
remove() {
    way=$1
    shift
    url=/api/v1/namespaces/$namespace/pods/$name
    only="{\"preconditions\":{\"uid\":\"$uid\"}}"
    if [ "$way" = evict ]; then
        body="{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$name\"},\"deleteOptions\":$only}"
        answer=$(echo "$body" | kubectl "$@" create --raw "$url/eviction" -f - 2>&1) && return
    else
        answer=$(echo "$only" | kubectl "$@" delete --raw "$url" -f - 2>&1) && return
    fi
    case $answer in
        *TooManyRequests* | *NotFound* | *Conflict*) return 1 ;;
        *) echo "$answer" >&2 && exit 1 ;;
    esac
}

old=$(list "$@")
shown='' replacements='' since=0

while :; do
    replicas=$(kubectl "$@" get statefulset quorate -o 'jsonpath={.spec.replicas}')
    current=$(list "$@")
    waiting='' stopped='' unready='' new='' present=0 ready=0 busy='' settling=''
    for pod in $current; do
        IFS=, read -r name uid is_ready phase started restarts leaving <<END
$pod
END
        present=$((present + 1))
        runs=yes
        [ "$phase" = Running ] && [ "$started" != false ] || runs=
        [ -z "$leaving" ] || busy=yes
        [ "$is_ready" != True ] || [ -n "$leaving" ] || ready=$((ready + 1))
        case $old in
            *",$uid,"*)
                waiting="$waiting $name"
                if remove evict "$@"; then
                    busy=yes
                elif [ -z "$runs" ]; then
                    stopped=$name,$uid
                elif [ "$is_ready" != True ]; then
                    unready=$name,$uid
                fi
                ;;
            *)
                new="$new $uid,$runs,$restarts"
                [ -n "$runs" ] || busy=yes
                [ "$is_ready" = True ] || settling=yes
                ;;
        esac
    done

    progress="$ready of $replicas pods are ready; still to restart:${waiting:- none}"
    [ "$progress" = "$shown" ] || echo "$progress"
    shown=$progress
    if [ -z "$waiting" ] && [ "$ready" -ge "$replicas" ]; then
        exit 0
    fi

    now=$(date +%s)
    [ "$new" = "$replacements" ] || since=$now
    replacements=$new
    [ -z "$settling" ] || [ $((now - since)) -ge "$settle" ] || busy=yes
    next=${stopped:-$unready}
    if [ -n "$next" ] && [ -z "$busy" ] && [ "$present" -ge "$replicas" ]; then
        name=${next%,*} uid=${next#*,}
        ! remove delete "$@" || echo "deleting $name, which is unready and which the budget cannot release"
    fi
    sleep 2
done
