{{/* The labels that select one kind of pod. Takes a list: the root, and the component. */}}
{{- define "holdfast.labels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* The addresses of all pools, with commas. It fails in plainer words than a schema's pattern would. */}}
{{- define "holdfast.addresses" -}}
{{- $all := .Values.addresses }}
{{- range .Values.pools }}{{ $all = concat $all .addresses }}{{ end }}
{{- if not $all }}
{{- fail "no addresses for Services; add for example --set 'addresses={192.0.2.100-192.0.2.120}'" }}
{{- end }}
{{- $byte := "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])" }}
{{- $four := printf "(%s\\.){3}%s" $byte $byte }}
{{- $six := "([0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{0,4}" }}
{{- $item := printf "^(%s(-%s|/(3[0-2]|[12]?[0-9]))?|%s(-%s|/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$" $four $four $six $six }}
{{- range .Values.tunnelSources }}
{{- if contains "-" . }}{{ fail (printf "tunnelSources takes prefixes such as 192.0.2.0/24, not the range %s" .) }}{{ end }}
{{- end }}
{{- range concat $all .Values.tunnelSources }}
{{- if not (regexMatch $item .) }}
{{- fail (printf "%q is not an address, a prefix such as 192.0.2.96/28, or a range such as 192.0.2.100-192.0.2.120" .) }}
{{- end }}
{{- if and (contains "-" .) (contains "." .) }}
{{- $ends := list }}
{{- range splitList "-" . }}
{{- $number := 0 }}
{{- range splitList "." . }}{{ $number = add (mul $number 256) (atoi .) }}{{ end }}
{{- $ends = append $ends $number }}
{{- end }}
{{- if gt (first $ends) (last $ends) }}{{ fail (printf "the range %s ends before it begins" .) }}{{ end }}
{{- end }}
{{- end }}
{{- join "," $all }}
{{- end }}

{{/* The controller's options, as a JSON list. */}}
{{- define "holdfast.feedOptions" -}}
{{- $options := list (print "--class=" .Values.loadBalancerClass) (print "--namespace=" .Release.Namespace) (print "--lease=" .Release.Name) }}
{{- with .Values.addresses }}{{ $options = append $options (print "--addresses=" (join "," .)) }}{{ end }}
{{- range $name, $pool := .Values.pools }}
{{- $option := dig "autoAssign" true $pool | ternary "addresses" "reserved" }}
{{- $options = append $options (printf "--%s=%s=%s" $option $name (join "," $pool.addresses)) }}
{{- with $pool.namespaces }}{{ $options = append $options (printf "--only=%s=%s" $name (join "," .)) }}{{ end }}
{{- if $pool.avoidBuggyIPs }}{{ $options = append $options (print "--omit-edges=" $name) }}{{ end }}
{{- end }}
{{- if .Values.withoutClass }}{{ $options = append $options "--without-class" }}{{ end }}
{{- if .Values.allWorkers }}{{ $options = append $options "--all-workers" }}{{ end }}
{{- with .Values.nodes.eachPool }}{{ $options = append $options (print "--each-pool=" (toJson .)) }}{{ end }}
{{- toJson $options }}
{{- end }}

{{/* bgp.sessions of holdfast.yaml, as JSON. */}}
{{- define "holdfast.sessions" -}}
{{- $all := list }}
{{- $localAS := .Values.nodes.config.bgp | default dict | dig "local_as" .Values.bgp.localAS }}
{{- range $i, $peer := .Values.bgp.peers }}
{{- $name := print "peer" (add1 $i) }}
{{- $session := dict "name" $name "address" .address "as" (int64 .as) "local_as" (.localAS | default $localAS | int64) "bfd" (dig "bfd" $.Values.bgp.bfd $peer) }}
{{- range $value, $key := dict "port" "port" "multihop" "multihop" "holdTime" "hold_time" "sourceAddress" "source" "nodeSelectors" "nodeSelectors" }}
{{- with get $peer $value }}{{ $_ := set $session $key . }}{{ end }}
{{- end }}
{{- if .passwordSecret }}{{ $_ := set $session "password_file" (printf "/etc/holdfast-bgp/%s/password" $name) }}{{ end }}
{{- $all = append $all $session }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* vip_ranges of holdfast.yaml, as JSON. */}}
{{- define "holdfast.vipRanges" -}}
{{- $all := list }}
{{- range $pool := .Values.pools }}
{{- $keys := dict }}
{{- range $key := list "interfaces" "communities" "nodeSelectors" }}
{{- with get $pool $key }}{{ $_ := set $keys $key . }}{{ end }}
{{- end }}
{{- if $keys }}{{ range .addresses }}{{ $all = append $all (merge (dict "addresses" .) $keys) }}{{ end }}{{ end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* holdfast.yaml, as JSON. holdfast-pod adds what differs from worker to worker. */}}
{{- define "holdfast.config" -}}
{{- $seed := printf "%s-nodes.%s.svc.%s" .Release.Name .Release.Namespace .Values.clusterDomain }}
{{- $file := "/var/lib/holdfast/feed/kubernetes.services" }}
{{- $config := dict
    "cluster" (dict "key_file" "/etc/holdfast-key/cluster.key" "seeds" (list $seed))
    "node" (dict "set_up" true)
    "service_files" (list $file) }}
{{- if .Values.bgp.peers }}
{{- $_ := set $config "bgp" (dict "local_as" (int64 .Values.bgp.localAS) "listen_port" (.Values.bgp.listenPort | default 6179)
    "sessions" (include "holdfast.sessions" . | fromJsonArray)) }}
{{- else }}
{{- $_ := set $config "announce" (dict "arp" true) }}
{{- end }}
{{- with include "holdfast.vipRanges" . | fromJsonArray }}{{ $_ := set $config "vip_ranges" . }}{{ end }}
{{- /* An empty section removes the chart's own, but the peers need theirs. */}}
{{- $own := .Values.nodes.config }}
{{- if and .Values.bgp.peers (not $own.bgp) }}{{ $own = omit $own "bgp" }}{{ end }}
{{- $config = mergeOverwrite $config (deepCopy $own) }}
{{- /* The feed's file may use only the addresses that the feed gives out. */}}
{{- if has $file $config.service_files }}
{{- $limit := dict "file" $file "addresses" (include "holdfast.addresses" . | splitList ",") }}
{{- $others := list }}
{{- range $config.service_file_limits }}
{{- if eq .file $file }}{{ $limit = merge . $limit }}{{ else }}{{ $others = append $others . }}{{ end }}
{{- end }}
{{- $_ := set $config "service_file_limits" (append $others $limit) }}
{{- end }}
{{- toPrettyJson $config }}
{{- end }}

{{/* What both kinds of pod have. Takes a list: the root, and the values of that kind. */}}
{{- define "holdfast.pod" -}}
hostNetwork: true
automountServiceAccountToken: false
enableServiceLinks: false
priorityClassName: {{ (first .).Values.priorityClassName | quote }}
imagePullSecrets: {{ toJson (first .).Values.image.pullSecrets }}
nodeSelector: {{ merge (dict "kubernetes.io/os" "linux") (last .).nodeSelector | toJson }}
tolerations: {{ toJson (last .).tolerations }}
{{- end }}

{{/* As JSON. Kubernetes takes only strings, and --set makes numbers and booleans. */}}
{{- define "holdfast.annotations" -}}
{{- $all := dict }}
{{- range $name, $value := .Values.podAnnotations }}{{ $_ := set $all $name (toString $value) }}{{ end }}
{{- toJson $all }}
{{- end }}

{{- define "holdfast.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default (.Chart.Version | splitList "+" | first) }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{- define "holdfast.environment" -}}
- {name: HOST_IPS, valueFrom: {fieldRef: {fieldPath: status.hostIPs}}}
- {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
- {name: HOLDFAST_NAMESPACE, value: {{ .Release.Namespace | quote }}}
- {name: INTERFACES, value: {{ join "," .Values.interfaces | quote }}}
{{- if .Values.serviceMonitor.enabled }}
- {name: METRICS_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
{{- end }}
{{- end }}

{{/* Takes the capabilities. The runtimes' own profiles forbid bpf(2), or writing to /sys/fs/bpf. */}}
{{- define "holdfast.bpfSecurity" -}}
capabilities: {drop: [ALL], add: [BPF, NET_ADMIN, PERFMON, {{ . }}]}
readOnlyRootFilesystem: true
seccompProfile: {type: Unconfined}
appArmorProfile: {type: Unconfined}
seLinuxOptions: {type: spc_t}
{{- end }}

{{- define "holdfast.sharedVolumes" -}}
- {name: bpf, hostPath: {path: /sys/fs/bpf, type: Directory}}
- {name: run, hostPath: {path: /run/holdfast, type: DirectoryOrCreate}}
# On the worker, so that a new pod serves even while the API server is away.
- {name: state, hostPath: {path: /var/lib/holdfast, type: DirectoryOrCreate}}
- {name: tmp, emptyDir: {}}
- {name: defaults, emptyDir: {}}
- {{ include "holdfast.accountVolume" . }}
{{- end }}

{{- define "holdfast.accountVolume" -}}
{name: account, projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt}}]}}
{{- end }}

{{- define "holdfast.accountMount" -}}
{name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- end }}

{{/* An account with one rule in the release's namespace. Takes a list: the root, the name, the rule, and annotations. */}}
{{- define "holdfast.account" -}}
{{- $name := index . 1 }}
{{- $metadata := dict "name" $name "annotations" (last .) | toJson -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{ $metadata }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ $metadata }}
rules: [{{ index . 2 }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ (first .).Release.Namespace | quote }}}]
{{- end }}

{{- define "holdfast.sharedMounts" -}}
- {name: bpf, mountPath: /sys/fs/bpf}
- {name: run, mountPath: /run/holdfast}
- {name: state, mountPath: /var/lib/holdfast}
- {name: tmp, mountPath: /tmp}
- {name: defaults, mountPath: /etc/default}
{{- end }}

{{/* In place of a container's command and probes. Takes the program. */}}
{{- define "holdfast.detach" -}}
command: [holdfast-pod, detach, {{ . }}]
readinessProbe: {exec: {command: [test, -e, /tmp/detached]}, periodSeconds: 2}
{{- end }}
