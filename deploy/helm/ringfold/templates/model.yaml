{{- if .Values.model.source -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ringfold.name" . }}-model
  labels: {{- include "ringfold.labels" . | nindent 4 }}
data:
  model.ts: {{ toJson .Values.model.source }}
{{- end }}
