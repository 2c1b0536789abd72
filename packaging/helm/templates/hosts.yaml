{{- if not (or .Values.nodes.enabled .Values.tunnelSources) }}
{{- fail "workers must know the nodes outside; add for example --set 'tunnelSources={198.51.100.0/24}'" }}
{{- end }}
{{- $metrics := .Values.serviceMonitor.enabled | ternary "" "127.0.0.1" }}
{{- $name := print .Release.Name "-host" }}
{{- $rule := printf "{apiGroups: [apps], resources: [daemonsets], resourceNames: [%s], verbs: [get]}" $name }}
# A pod that ends asks whether the chart was uninstalled, so its account must outlast that.
{{ include "holdfast.account" (list . $name $rule (dict "helm.sh/resource-policy" "keep")) }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}
  labels: {{- include "holdfast.labels" (list . "host") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "holdfast.labels" (list . "host") | nindent 6 }}
  updateStrategy: {rollingUpdate: {maxUnavailable: {{ .Values.detach | ternary "100%" "1" }}}}
  template:
    metadata:
      labels: {{- include "holdfast.labels" (list . "host") | nindent 8 }}
      annotations: {{ include "holdfast.annotations" . }}
    spec:
      {{- include "holdfast.pod" (list . .Values.hosts) | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 90 # after an uninstall, it waits for the node's pod
      containers:
        - name: lbhost
          {{- include "holdfast.image" . | nindent 10 }}
          {{- if .Values.detach }}
          {{- include "holdfast.detach" "lbhost" | nindent 10 }}
          {{- else }}
          command: [holdfast-pod, host{{ with .Values.nodes.eachPool.gue_port }}, --gue-port={{ . }}{{ end }}]
          startupProbe: {httpGet: {host: "{{ $metrics }}", port: 9163, path: /metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          readinessProbe: {httpGet: {host: "{{ $metrics }}", port: 9163, path: /metrics}, periodSeconds: 2, timeoutSeconds: 5}
          livenessProbe: {httpGet: {host: "{{ $metrics }}", port: 9163, path: /metrics}, timeoutSeconds: 5, failureThreshold: 6}
          {{- end }}
          env:
            {{- include "holdfast.environment" . | nindent 12 }}
            - {name: DAEMON_SET, value: {{ $name }}}
            - {name: ADDRESSES, value: {{ include "holdfast.addresses" . | quote }}}
            - {name: TUNNEL_SOURCES, value: {{ join " " .Values.tunnelSources | quote }}}
          resources: {{ toJson .Values.hosts.resources }}
          # SYS_ADMIN: to reach sysctls and connection tracking. lbhost drops it when it has started.
          # DAC_OVERRIDE: to remove the node's files after an uninstall.
          securityContext: {{- include "holdfast.bpfSecurity" "SYS_ADMIN, DAC_OVERRIDE" | nindent 12 }}
          volumeMounts: {{- include "holdfast.sharedMounts" . | nindent 12 }}
            - {{ include "holdfast.accountMount" . }}
      volumes: {{- include "holdfast.sharedVolumes" . | nindent 8 }}
