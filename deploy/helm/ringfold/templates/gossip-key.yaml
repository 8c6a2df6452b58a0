{{- /* The chart never generates a key: tools that render it without a cluster would get a new one each time. */}}
{{- if .Values.postgres.existingSecret }}
{{- if or .Values.gossipKey.value .Values.gossipKey.existingSecret }}
{{- fail "gossipKey does not go with postgres.existingSecret: nodes share a key through the database" }}
{{- end }}
{{- else if eq (empty .Values.gossipKey.value) (empty .Values.gossipKey.existingSecret) }}
{{- fail "set either gossipKey.existingSecret or gossipKey.value. `openssl rand -base64 32` makes a key" }}
{{- end }}
{{- if .Values.gossipKey.value -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "ringfold.name" . }}-gossip-key
  labels: {{- include "ringfold.labels" . | nindent 4 }}
data:
  RINGFOLD_GOSSIP_KEY: {{ b64enc .Values.gossipKey.value | quote }}
{{- end }}
