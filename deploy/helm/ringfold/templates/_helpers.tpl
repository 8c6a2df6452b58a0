{{/* Short enough for the suffixes that the chart and Kubernetes add. */}}
{{- define "ringfold.name" -}}
{{- ternary .Release.Name (printf "%s-ringfold" .Release.Name) (contains "ringfold" .Release.Name) | trunc 44 | trimSuffix "-" -}}
{{- end }}

{{- define "ringfold.serviceHost" -}}
{{ include "ringfold.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* A pod's DNS name is POD.DOMAIN. */}}
{{- define "ringfold.podDomain" -}}
{{ include "ringfold.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "ringfold.labels" -}}
app.kubernetes.io/name: ringfold
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "ringfold.nodeLabels" -}}
{{ include "ringfold.labels" . }}
app.kubernetes.io/component: node
{{- end }}

{{/* Helm reads numbers in a values file as floats, and would print 1000000 as 1e+06. */}}
{{- define "ringfold.env" -}}
{{- range $name, $value := . }}
- name: {{ $name }}
  value: {{ ternary (int64 $value) $value (kindIs "float64" $value) | quote }}
{{- end }}
{{- end }}

{{/* The pod settings that nodes, backups and forwarders share. */}}
{{- define "ringfold.pod" -}}
# Service links would add variables such as RINGFOLD_PORT, in the namespace of Ringfold's options.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The container settings that nodes, backups and forwarders share. */}}
{{- define "ringfold.container" -}}
{{- $repository := required "set image.repository to the image in your registry" .Values.image.repository -}}
image: {{ printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The variables with which commands such as `ringfold status` use TLS. */}}
{{- define "ringfold.commandTls" -}}
{{- if .Values.tls.existingSecret }}
RINGFOLD_CA: /etc/ringfold/tls/ca.crt
{{- if .Values.tls.mutual }}
RINGFOLD_CERT: /etc/ringfold/tls/tls.crt
RINGFOLD_KEY: /etc/ringfold/tls/tls.key
{{- end }}
{{- end }}
{{- end }}

{{/* The options of a node that follow from the values. `env` can override them. */}}
{{- define "ringfold.nodeOptions" -}}
{{- $name := include "ringfold.name" . }}
{{- $domain := include "ringfold.podDomain" . }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- if and .Values.postgres.existingSecret .Values.tls.existingSecret }}
RINGFOLD_ADDRESS: {{ include "ringfold.serviceHost" . }}:7400
RINGFOLD_CONTROL: {{ include "ringfold.serviceHost" . }}:7401
{{- else if .Values.postgres.existingSecret }}
RINGFOLD_ADVERTISE: $(POD_IP)
{{- else }}
# Kubernetes writes this name into the pod's /etc/hosts, so it is right before DNS is.
RINGFOLD_ADVERTISE: $(POD_NAME).{{ $domain }}
# The first three pods create the cluster once all of them are up. Other pods join them, so scaling restarts no pod.
RINGFOLD_BOOTSTRAP: "true"
RINGFOLD_JOIN: {{ $name }}-0.{{ $domain }}:7403,{{ $name }}-1.{{ $domain }}:7403,{{ $name }}-2.{{ $domain }}:7403
# For commands in `kubectl exec`. The certificate does not name 127.0.0.1.
RINGFOLD_ADDRESS: $(POD_NAME).{{ $domain }}:7400
RINGFOLD_CONTROL: $(POD_NAME).{{ $domain }}:7401
{{- end }}
RINGFOLD_TRACKING_LISTEN: 0.0.0.0:7407
{{- if (.Values.webhooks).existingSecret }}
RINGFOLD_WEBHOOK_SECRETS: /etc/ringfold/webhooks
{{- end }}
RINGFOLD_ZONE: $(POD_ZONE)
RINGFOLD_HTTP_HOST: {{ $name }},{{ $service }},{{ $service }}.svc,{{ include "ringfold.serviceHost" . }}
{{- $previous := .Values.model.previousSource }}
{{- with concat (default (list) .Values.model.previousFiles) (ternary (list) (list "/etc/ringfold/model/model.ts") (empty $previous)) }}
RINGFOLD_PREVIOUS_MODEL: {{ join "," . | quote }}
{{- end }}
{{- $source := ternary "/etc/ringfold/model/model.ts" "/etc/ringfold/model/next.ts" (empty $previous) }}
{{- with concat .Values.model.files (ternary (list) (list $source) (empty .Values.model.source)) }}
RINGFOLD_MODEL: {{ join "," . | quote }}
{{- end }}
{{- if .Values.tls.existingSecret }}
RINGFOLD_TLS_CERT: /etc/ringfold/tls/tls.crt
RINGFOLD_TLS_KEY: /etc/ringfold/tls/tls.key
{{- if .Values.tls.mutual }}
RINGFOLD_TLS_CA: /etc/ringfold/tls/ca.crt
{{- end }}
{{- end }}
{{- include "ringfold.commandTls" . }}
{{- end }}

{{/* The new nodes would start without the data, and the Service would lead to them. */}}
{{- define "ringfold.refuseEngineChange" -}}
{{- $other := ternary "Deployment" "StatefulSet" (empty .Values.postgres.existingSecret) }}
{{- if lookup "apps/v1" $other .Release.Namespace (include "ringfold.name" .) }}
{{- fail "an upgrade cannot set or clear postgres.existingSecret, because the data would stay behind. Install another release, and restore a backup into it" }}
{{- end }}
{{- end }}

{{/* Removing pods that still hold replicas can cost partitions their majority. A drained node has exited. */}}
{{- define "ringfold.refuseUndrainedScaleDown" -}}
{{- $current := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "ringfold.name" .) | dig "spec" "replicas" 0 }}
{{- range untilStep (int .Values.replicas) (int $current) 1 }}
{{- $pod := printf "%s-%d" (include "ringfold.name" $) . }}
{{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "containerStatuses" list }}
{{- if and (eq .name "ringfold") .ready }}
{{- fail (printf "%s is still a node of the cluster. Run `ringfold drain` for it, and lower replicas when it has exited" $pod) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
