{{- if and (or .Values.nodes.enabled .Values.detach) (not .Values.nodes.keySecret) }}
{{- $name := print .Release.Name "-key" }}
{{- $new := printf "%s\nflow %s\n" (randBytes 32 | sha256sum) (randBytes 32 | sha256sum) | b64enc }}
# Pins and records depend on the key, so upgrades and later installations keep it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
data:
  cluster.key: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "cluster.key" $new }}
{{- end }}
