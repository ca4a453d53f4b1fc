{{/* The pods' resources. Helm would merge a default in values.yaml with the user's map, so it stands here. */}}
{{- define "quorate.resources" -}}
{{- if hasKey .Values "resources" -}}
{{- /* Values may set a key to null to remove its default, which must not become a quantity of 0. */ -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- range $kind := list "limits" "requests" -}}
{{- range $name, $quantity := get $resources $kind | default dict -}}
{{- if kindIs "invalid" $quantity -}}
{{- $_ := unset (get $resources $kind) $name -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{ toYaml $resources }}
{{- else -}}
limits: {memory: 4Gi}
requests: {cpu: "1", memory: 4Gi}
{{- end -}}
{{- end -}}

{{- define "quorate.gracePeriod" -}}
{{ .Values.terminationGracePeriodSeconds | default 30 | int }}
{{- end -}}

{{/* The user's JVM options, separated by blanks. */}}
{{- define "quorate.jvmOptions" -}}
{{ .Values.jvmOptions | default list | join " " | trim }}
{{- end -}}

{{/* The bytes of a memory limit, which is a Kubernetes quantity. */}}
{{- define "quorate.limitBytes" -}}
{{- $units := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 -}}
{{- $binary := 1.0 -}}
{{- range list "Ki" "Mi" "Gi" "Ti" "Pi" "Ei" -}}
{{- $binary = mulf $binary 1024 -}}
{{- $_ := set $units . $binary -}}
{{- end -}}
{{- $text := toString . | trim -}}
{{- $number := regexFind `^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?` $text -}}
{{- $unit := trimPrefix $number $text -}}
{{- if not (and $number (hasKey $units $unit)) -}}
{{- fail (printf "resources.limits.memory is %q, which is not a quantity such as 4Gi" $text) -}}
{{- end -}}
{{ mulf $number (get $units $unit) | printf "%.0f" }}
{{- end -}}

{{/* The bytes that a JVM option such as -Xmx1g sets. */}}
{{- define "quorate.heapBytes" -}}
{{- $size := regexReplaceAll `^-(Xm[sx]|XX:\w+=)` . "" | lower -}}
{{- if not (regexMatch `^[0-9]+[kmgt]?$` $size) -}}
{{- fail (printf "the JVM option %s does not end in a size such as 2g or 512m" .) -}}
{{- end -}}
{{- $number := regexFind `^[0-9]+` $size -}}
{{- $units := dict "" 1 "k" 1024 "m" 1048576 "g" 1073741824 "t" 1099511627776 -}}
{{ mulf $number (get $units (trimPrefix $number $size)) | printf "%.0f" }}
{{- end -}}

{{/* The milliseconds of the key drain, in any form that a node reads: 10s, 1.5 minutes, 1m30s or PT90S. */}}
{{- define "quorate.drainMillis" -}}
{{- $units := dict `ms|msecs?|millis|milliseconds?` 1 `s|secs?|seconds?` 1e3 `m|mins?|minutes?` 6e4 `h|hrs?|hours?` 3.6e6 `d|days?` 8.64e7 `w|weeks?` 6.048e8 -}}
{{- $text := regexReplaceAll `[\s\pZ]` (toString . | lower) "" -}}
{{- if hasPrefix "p" $text -}}
{{- $text = regexReplaceAll `[pt+]` $text "" | replace "," "." -}}
{{- end -}}
{{- $millis := 0.0 -}}
{{- $read := "" -}}
{{- range $part := regexFindAll `[0-9]+\.?[0-9]*[a-z]+` $text -1 -}}
{{- range $names, $factor := $units -}}
{{- if regexMatch (printf `^[0-9.]+(%s)$` $names) $part -}}
{{- $millis = addf $millis (mulf (regexFind `^[0-9.]+` $part) $factor) -}}
{{- $read = print $read $part -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if or (not $read) (ne $read $text) -}}
{{- fail (printf "settings.drain is %q, which is not a duration such as 10s or 2m" (toString .)) -}}
{{- end -}}
{{ printf "%.0f" $millis }}
{{- end -}}

{{/* Of several heap sizes the JVM takes the last, and it reads _JAVA_OPTIONS after the command line. */}}
{{- define "quorate.checkHeap" -}}
{{- $options := include "quorate.jvmOptions" . -}}
{{- range .Values.extraEnv -}}
{{- if eq .name "_JAVA_OPTIONS" -}}
{{- $options = print $options " " (.value | default "") -}}
{{- end -}}
{{- end -}}
{{- $heap := print "-Xmx" .Values.heap -}}
{{- $initial := "-Xms0" -}}
{{- range regexSplit `\s+` $options -1 -}}
{{- if regexMatch `^-(Xmx|XX:MaxHeapSize=)` . -}}
{{- $heap = . -}}
{{- else if regexMatch `^-(Xms|XX:(Initial|Min)HeapSize=)` . -}}
{{- $initial = . -}}
{{- else if regexMatch `^-XX:(Max|Min)RAM(Percentage|Fraction)=` . -}}
{{- fail (printf "the JVM option %s would have no effect, because the chart sets -Xmx; set the value heap instead" .) -}}
{{- end -}}
{{- end -}}
{{- $bytes := include "quorate.heapBytes" $heap | float64 -}}
{{- if gt (include "quorate.heapBytes" $initial | float64) $bytes -}}
{{- fail (printf "the initial heap of %s is above the heap of %s, so the JVM would not start" $initial $heap) -}}
{{- end -}}
{{- with ((include "quorate.resources" . | fromYaml).limits | default dict).memory -}}
{{- $limit := include "quorate.limitBytes" . | float64 -}}
{{- if and $limit (gt $bytes $limit) -}}
{{- fail (printf "the heap of %s is above resources.limits.memory of %v; a pod needs twice the heap, 1.7 times the value memory, and half a GiB" $heap .) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "quorate.checkDrain" -}}
{{- $drain := get (.Values.settings | default dict) "drain" | default "10s" -}}
{{- $grace := include "quorate.gracePeriod" . -}}
{{- if gt (include "quorate.drainMillis" $drain | float64) (mulf $grace 1000) -}}
{{- fail (printf "settings.drain of %v is longer than terminationGracePeriodSeconds of %s, so a stopping pod would be killed during its handover" $drain $grace) -}}
{{- end -}}
{{- end -}}
