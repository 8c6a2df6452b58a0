{{- if or .Values.model.source .Values.model.previousSource -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ringfold.name" . }}-model
  labels: {{- include "ringfold.labels" . | nindent 4 }}
data:
  {{- /*
  A pod that an update has not reached yet reads these files if it restarts. So model.ts is always the model that
  writes, and next.ts exists outside a rollout too.
  */}}
  model.ts: {{ toJson (or .Values.model.previousSource .Values.model.source) }}
  next.ts: {{ toJson .Values.model.source }}
{{- end }}
