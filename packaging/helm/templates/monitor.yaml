{{- if .Values.serviceMonitor.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-hosts
  labels: {{- include "holdfast.labels" (list . "host") | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "holdfast.labels" (list . "host") | nindent 4 }}
  ports: [{name: lbhost, port: 9163}]
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.serviceMonitor.labels }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: holdfast, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
  endpoints:
    {{- range list "lbnode" "syncd" "lbbgp" "feed" "lbhost" }}
    - port: {{ . }}
      relabelings: [{targetLabel: job, replacement: holdfast}] # as the alert rules expect
    {{- end }}
{{- end }}
