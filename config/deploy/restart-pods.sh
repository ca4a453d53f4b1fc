#!/bin/sh
# Restarts all pods of kubernetes.yaml with its current settings:  sh restart-pods.sh [KUBECTL OPTIONS]
# Pods are evicted, not deleted, so the disruption budget lets a ready pod go only while all others are ready.
set -eu

kubectl "$@" get poddisruptionbudget quorate >/dev/null
namespace=$(kubectl "$@" get statefulset quorate -o 'jsonpath={.metadata.namespace}')
pods='jsonpath={range .items[*]}{.metadata.name}/{.metadata.uid} {end}'
old=$(kubectl "$@" get pods -l app.kubernetes.io/name=quorate -o "$pods")
shown=

while :; do
    current=$(kubectl "$@" get pods -l app.kubernetes.io/name=quorate -o "$pods")
    waiting=
    for pod in $current; do
        case $old in *"$pod"*) ;; *) continue ;; esac
        name=${pod%/*}
        waiting="$waiting $name"
        answer=$(
            printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"},"deleteOptions":{"preconditions":{"uid":"%s"}}}' \
                "$name" "${pod#*/}" | kubectl "$@" create --raw "/api/v1/namespaces/$namespace/pods/$name/eviction" -f - 2>&1
        ) || case $answer in
            *TooManyRequests* | *NotFound* | *Conflict*) ;;
            *) echo "$answer" >&2 && exit 1 ;;
        esac
    done
    replicas=$(kubectl "$@" get statefulset quorate -o 'jsonpath={.spec.replicas}')
    ready=$(kubectl "$@" get pods -l app.kubernetes.io/name=quorate \
        -o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}' | tr ' ' '\n' | grep -c True || :)
    progress="$ready of $replicas pods are ready; still to restart:${waiting:- none}"
    [ "$progress" = "$shown" ] || echo "$progress"
    shown=$progress
    if [ -z "$waiting" ] && [ "$ready" -ge "$replicas" ]; then
        exit 0
    fi
    sleep 2
done
