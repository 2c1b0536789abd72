{{- $selector := .Values.nodes.nodeSelector | default dict }}
{{- $terms := list }}
{{- range $key, $value := .Values.hosts.nodeSelector }}
{{- if not (and (hasKey $selector $key) (eq (get $selector $key) $value)) }}
{{- $terms = append $terms (dict "matchExpressions" (list (dict "key" $key "operator" "NotIn" "values" (list $value)))) }}
{{- end }}
{{- end }}
{{- if and .Values.nodes.enabled $terms }}
# After an uninstall, each worker is cleaned by its host pod. These pods do that for nodes that have none.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-cleaner
  labels: {{- include "holdfast.labels" (list . "cleaner") | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "holdfast.labels" (list . "cleaner") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "holdfast.labels" (list . "cleaner") | nindent 8 }}
      annotations: {{ include "holdfast.annotations" . }}
    spec:
      {{- include "holdfast.pod" (list . .Values.nodes) | nindent 6 }}
      affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: {{ toJson $terms }}}}}
      serviceAccountName: {{ .Release.Name }}-host
      terminationGracePeriodSeconds: 90 # it waits for the node's pod
      containers:
        - name: cleaner
          {{- include "holdfast.image" . | nindent 10 }}
          command: [holdfast-pod, cleaner]
          env:
            {{- include "holdfast.environment" . | nindent 12 }}
            - {name: DAEMON_SET, value: {{ .Release.Name }}-host}
          resources: {{ toJson .Values.hosts.resources }}
          securityContext: {{- include "holdfast.bpfSecurity" "SYS_ADMIN, DAC_OVERRIDE" | nindent 12 }}
          volumeMounts: {{- include "holdfast.sharedMounts" . | nindent 12 }}
            - {{ include "holdfast.accountMount" . }}
      volumes: {{- include "holdfast.sharedVolumes" . | nindent 8 }}
{{- end }}
