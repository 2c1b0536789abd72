{{- if or .Values.nodes.enabled .Values.detach }}
{{- /* Only the checks of pools can have passwords. */}}
{{- $isSecret := .Values.nodes.config.pools }}
apiVersion: v1
kind: {{ if $isSecret }}Secret{{ else }}ConfigMap{{ end }}
metadata:
  name: {{ .Release.Name }}
data:
  {{- if $isSecret }}
  holdfast.json: {{ include "holdfast.config" . | b64enc }}
  {{- else }}
  holdfast.json: | {{- include "holdfast.config" . | nindent 4 }}
  {{- end }}
---
# Its name is the nodes' seed. A node becomes ready only after it has found the others.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "holdfast.labels" (list . "node") | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "holdfast.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: lbnode, port: 9160}
    - {name: syncd, port: 9161}
    {{- if .Values.bgp.peers }}
    - {name: lbbgp, port: 9162}
    {{- end }}
    - {name: feed, port: 9164}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "holdfast.labels" (list . "node") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "holdfast.labels" (list . "node") | nindent 6 }}
  updateStrategy: {rollingUpdate: {maxUnavailable: {{ .Values.detach | ternary "100%" "1" }}}}
  template:
    metadata:
      labels: {{- include "holdfast.labels" (list . "node") | nindent 8 }}
      annotations: {{ include "holdfast.annotations" . | fromJson | merge (dict "holdfast/config" (include "holdfast.config" . | sha256sum)) | toJson }}
    spec:
      {{- /* Any worker may once have been a node. */}}
      {{- include "holdfast.pod" (list . (.Values.detach | ternary .Values.hosts .Values.nodes)) | nindent 6 }}
      dnsPolicy: ClusterFirstWithHostNet
      serviceAccountName: {{ .Release.Name }}
      securityContext: {fsGroup: 60950} # holdfast-key in the image
      initContainers:
        - name: prepare
          {{- include "holdfast.image" . | nindent 10 }}
          command: [holdfast-pod, prepare]
          securityContext:
            capabilities: {drop: [ALL], add: [CHOWN]}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seLinuxOptions: {type: spc_t}
          volumeMounts: [{name: state, mountPath: /var/lib/holdfast}]
      containers:
        - name: node
          {{- include "holdfast.image" . | nindent 10 }}
          {{- if .Values.detach }}
          {{- include "holdfast.detach" "lbnode" | nindent 10 }}
          {{- else }}
          command: [holdfast-pod, node]
          {{- with .Values.nodes.config.metrics | default dict | dig "port" 9160 | int }}
          {{- $host := $.Values.serviceMonitor.enabled | ternary "" "127.0.0.1" }}
          startupProbe: {httpGet: {host: "{{ $host }}", port: {{ . }}, path: /metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          {{- end }}
          readinessProbe: {exec: {command: [holdfast-pod, ready]}, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 5}
          livenessProbe: {exec: {command: [lbctl, counters, --here]}, periodSeconds: 20, timeoutSeconds: 10, failureThreshold: 6}
          {{- end }}
          env:
            {{- include "holdfast.environment" . | nindent 12 }}
            {{- if and .Values.bgp.peers (not .Values.bgp.listenPort) (not (.Values.nodes.config.bgp | default dict).listen_port) }}
            - {name: CHOOSES_BGP_PORTS, value: "yes"}
            {{- end }}
          resources: {{ toJson .Values.nodes.resources }}
          # Most are needed to start each program as a user of its own.
          {{- $more := "CHOWN, DAC_OVERRIDE, FOWNER, KILL, NET_RAW, SETGID, SETPCAP, SETUID" }}
          {{- if .Values.bgp.peers }}{{ $more = print $more ", NET_BIND_SERVICE, NET_BROADCAST" }}{{ end }}
          securityContext: {{- include "holdfast.bpfSecurity" $more | nindent 12 }}
            allowPrivilegeEscalation: false
          volumeMounts:
            {{- include "holdfast.sharedMounts" . | nindent 12 }}
            - {name: chart, mountPath: /etc/holdfast-chart}
            - {name: key, mountPath: /etc/holdfast-key}
            - {name: config, mountPath: /etc/holdfast}
            {{- if .Values.bgp.peers }}
            - {name: bird, mountPath: /run/bird}
            - {name: tun, mountPath: /dev/net/tun}
            {{- end }}
            {{- range $i, $peer := .Values.bgp.peers }}{{ if .passwordSecret }}
            - {name: peer{{ add1 $i }}, mountPath: /etc/holdfast-bgp/peer{{ add1 $i }}}
            {{- end }}{{ end }}
        - name: feed
          {{- include "holdfast.image" . | nindent 10 }}
          command:
            - holdfast-feed
            - --file=/var/lib/holdfast/feed/kubernetes.services
            - --metrics={{ .Values.serviceMonitor.enabled | ternary "0.0.0.0" "127.0.0.1" }}:9164
            - --own-worker=$(NODE_NAME)
            - --node-report=/run/holdfast/feed/default.report
            - --omit-proxy-check
            - --apply-source-ranges
            {{- if (include "holdfast.config" . | fromJson).announce | default dict | dig "arp" false }}
            - --by-arp
            {{- end }}
          env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          args: {{ include "holdfast.feedOptions" . }}
          livenessProbe: {httpGet: {host: 127.0.0.1, port: 9164, path: /metrics}, timeoutSeconds: 5, failureThreshold: 6}
          resources: {requests: {cpu: 10m, memory: 32Mi}}
          securityContext:
            runAsUser: 60904 # holdfast-feed
            runAsGroup: 60904
            capabilities: {drop: [ALL]}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
            seLinuxOptions: {type: spc_t}
          volumeMounts:
            - {name: state, mountPath: /var/lib/holdfast/feed, subPath: feed}
            - {name: report, mountPath: /run/holdfast/feed, readOnly: true}
            - {{ include "holdfast.accountMount" . }} # only the feed gets the token
      volumes:
        {{- include "holdfast.sharedVolumes" . | nindent 8 }}
        - {name: report, hostPath: {path: /run/holdfast/feed, type: DirectoryOrCreate}}
        {{- if $isSecret }}
        - {name: chart, secret: {secretName: {{ .Release.Name }}, defaultMode: 0400}}
        {{- else }}
        - {name: chart, configMap: {name: {{ .Release.Name }}}}
        {{- end }}
        - name: key
          secret:
            secretName: {{ .Values.nodes.keySecret | default (print .Release.Name "-key") }}
            defaultMode: 0440
            {{- if not .Values.nodes.keySecret }}
            items: [{key: cluster.key, path: cluster.key}] # so the pod waits for it
            {{- end }}
        - {name: config, emptyDir: {}}
        {{- if .Values.bgp.peers }}
        - {name: bird, emptyDir: {}}
        - {name: tun, hostPath: {path: /dev/net/tun, type: CharDevice}}
        {{- end }}
        {{- range $i, $peer := .Values.bgp.peers }}{{ with .passwordSecret }}
        - {name: peer{{ add1 $i }}, secret: {secretName: {{ quote . }}, defaultMode: 0400}}
        {{- end }}{{ end }}
{{- end }}
