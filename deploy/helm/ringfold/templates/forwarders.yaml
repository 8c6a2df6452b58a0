{{- range $name, $forwarder := .Values.forwarders }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ringfold.name" $ }}-forward-{{ $name }}
  labels: {{- include "ringfold.labels" $ | nindent 4 }}
spec:
  replicas: {{ dig "replicas" 1 $forwarder }}
  selector:
    matchLabels:
      {{- include "ringfold.labels" $ | nindent 6 }}
      app.kubernetes.io/component: forward-{{ $name }}
  template:
    metadata:
      labels:
        {{- include "ringfold.labels" $ | nindent 8 }}
        app.kubernetes.io/component: forward-{{ $name }}
    spec:
      {{- include "ringfold.pod" $ | nindent 6 }}
      containers:
        - name: forward
          {{- include "ringfold.container" $ | nindent 10 }}
          args: {{ concat (list "forward" $name "--url" $forwarder.url) (default (list) $forwarder.args) | toJson }}
          env:
            - name: RINGFOLD_ADDRESS
              value: {{ include "ringfold.serviceHost" $ }}:7400
            {{- include "ringfold.env" (include "ringfold.commandTls" $ | fromYaml) | trim | nindent 12 }}
          envFrom:
            - secretRef: { name: {{ quote $forwarder.existingSecret }} }
          {{- with $forwarder.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- else }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 512Mi }
          {{- end }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            {{- if $.Values.tls.existingSecret }}
            - { name: tls, mountPath: /etc/ringfold/tls, readOnly: true }
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $.Values.tls.existingSecret }}
        - name: tls
          secret: { secretName: {{ quote . }} }
        {{- end }}
{{- end }}
