{{- if and (or .Values.nodes.enabled .Values.detach) (not .Values.nodes.keySecret) }}
{{- $name := print .Release.Name "-key" }}
{{- $new := printf "%s\nflow %s\n" (randBytes 32 | sha256sum) (randBytes 32 | sha256sum) | b64enc }}
# Pins and records depend on the key, so upgrades and later installations keep it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
{{- if lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "view" | or (lookup "v1" "Secret" .Release.Namespace $name) }}
data:
  cluster.key: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "cluster.key" $new }}
{{- else }}
{{- /* `helm template` sees no cluster, and must give the same output each time. So a Job makes the key, or restores it. */}}
{{- $rule := printf "{apiGroups: [''], resources: [secrets], resourceNames: [%s], verbs: [get, list, patch]}" $name }}
---
{{ include "holdfast.account" (list . $name $rule dict) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job can't be changed, so another pod needs another name.
  name: {{ trunc 54 $name }}-{{ include "holdfast.keyPod" . | sha256sum | trunc 8 }}
spec:
  template:
    spec: {{- include "holdfast.keyPod" . | nindent 6 }}
{{- end }}
{{- end }}

{{- define "holdfast.keyPod" -}}
{{ include "holdfast.pod" (list . .Values.nodes) }}
serviceAccountName: {{ .Release.Name }}-key
restartPolicy: OnFailure
containers:
  - name: key
    {{- include "holdfast.image" . | nindent 4 }}
    command: [holdfast-pod, key, {{ .Release.Name }}-key]
    env: [{name: HOLDFAST_NAMESPACE, value: {{ .Release.Namespace | quote }}}]
    securityContext: {runAsUser: 60900, runAsGroup: 60950, capabilities: {drop: [ALL]}, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}
    volumeMounts: [{name: tmp, mountPath: /tmp}, {{ include "holdfast.accountMount" . }}]
volumes: [{name: tmp, emptyDir: {medium: Memory}}, {{ include "holdfast.accountVolume" . }}]
{{- end }}
