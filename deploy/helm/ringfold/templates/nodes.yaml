{{- include "ringfold.refuseEngineChange" . }}
{{- include "ringfold.refuseUndrainedScaleDown" . }}
{{- $name := include "ringfold.name" . }}
{{- $postgres := .Values.postgres.existingSecret }}
{{- $isNamedByAddress := and $postgres .Values.tls.existingSecret }}
{{- if and (not $postgres) (lt (int .Values.replicas) 3) }}
{{- fail "replicas must be at least 3, unless postgres.existingSecret is set" }}
{{- end -}}
apiVersion: apps/v1
kind: {{ if $postgres }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ $name }}
  labels: {{- include "ringfold.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if $postgres }}
  # An old pod stops only after a new one has taken its share.
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  {{- else }}
  serviceName: {{ $name }}-nodes
  # No node is ready alone, so starting them in order would never get past the first.
  podManagementPolicy: Parallel
  {{- end }}
  selector:
    matchLabels: {{- include "ringfold.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "ringfold.nodeLabels" . | nindent 8 }}
      annotations:
        # Nodes read these only when they start, so a change must restart them.
        checksum/model-and-key: {{ print .Values.model.source (default "" .Values.model.previousSource) .Values.gossipKey.value | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "ringfold.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      {{- if $isNamedByAddress }}
      # Commands in `kubectl exec` reach their own node by a name that the certificate has.
      hostAliases:
        - { ip: 127.0.0.1, hostnames: [{{ include "ringfold.serviceHost" . }}] }
      {{- end }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        # Pods share a host only if there are too few hosts.
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- include "ringfold.nodeLabels" . | nindent 14 }}
        # Only a preference, because a requirement would rule out hosts without a zone.
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "ringfold.nodeLabels" . | nindent 14 }}
      containers:
        - name: ringfold
          {{- include "ringfold.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - |
              # Without a zone, the pods of one machine still fail together. A zone's name has at most 64 bytes.
              zone=${RINGFOLD_ZONE:-$MACHINE_NAME}
              [ ${#zone} -le 64 ] || zone=${zone:0:47}-$(sha256sum <<<"$zone" | head -c 16)
              export RINGFOLD_ZONE=$zone
              {{- if $isNamedByAddress }}
              # A certificate cannot name the pods' addresses, so each pod advertises the DNS name of its address. That name
              # resolves at once. The name of a StatefulSet's pod would lag while the node already owns partitions.
              export RINGFOLD_ADVERTISE=${RINGFOLD_ADVERTISE:-${POD_IP//[.:]/-}.{{ .Release.Namespace }}.pod.{{ .Values.clusterDomain }}}
              {{- end }}
              exec ringfold "$@"
            - ringfold
          args: [start]
          env:
            # Kubernetes 1.35 and later copy this label from the host.
            - name: POD_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: MACHINE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            {{- if $postgres }}
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: RINGFOLD_POSTGRES
              valueFrom:
                secretKeyRef:
                  name: {{ quote $postgres }}
                  key: RINGFOLD_POSTGRES
            {{- else }}
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: RINGFOLD_GOSSIP_KEY
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.gossipKey.existingSecret | default (print $name "-gossip-key") | quote }}
                  key: RINGFOLD_GOSSIP_KEY
            {{- end }}
            {{- $options := mergeOverwrite (include "ringfold.nodeOptions" . | fromYaml) .Values.env }}
            {{- include "ringfold.env" $options | trim | nindent 12 }}
          {{- with (.Values.signIn).existingSecret }}
          envFrom:
            - secretRef:
                name: {{ . | quote }}
          {{- end }}
          ports:
            - { name: client, containerPort: 7400 }
            - { name: control, containerPort: 7401 }
            - { name: peer, containerPort: 7402 }
            {{- if not $postgres }}
            - { name: gossip, containerPort: 7403, protocol: UDP }
            {{- end }}
            - { name: metrics, containerPort: 7404 }
            - { name: http, containerPort: 7405 }
            - { name: control-http, containerPort: 7406 }
            - { name: tracking, containerPort: 7407 }
          # A node with a store checks every file of it before it listens. This allows an hour.
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Updates and evictions wait for this. By the second success, the node has learned whether it must catch up.
          # `partial` keeps running pods in the Service while some partitions are down. A restarted pod waits for all.
          readinessProbe:
            httpGet: { path: "/readyz?partial", port: metrics }
            periodSeconds: 5
            timeoutSeconds: 4
            successThreshold: 2
          # The Service needs a moment to stop sending new connections.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            {{- if $postgres }}
            # For the certificates that the URL names.
            - { name: postgres, mountPath: /etc/ringfold/postgres, readOnly: true }
            {{- else }}
            - { name: data, mountPath: /data }
            {{- end }}
            # For commands in `kubectl exec`, such as `import`.
            - { name: tmp, mountPath: /tmp }
            {{- if or .Values.model.source .Values.model.previousSource }}
            - { name: model, mountPath: /etc/ringfold/model, readOnly: true }
            {{- end }}
            {{- if .Values.tls.existingSecret }}
            - { name: tls, mountPath: /etc/ringfold/tls, readOnly: true }
            {{- end }}
            {{- if (.Values.webhooks).existingSecret }}
            - { name: webhooks, mountPath: /etc/ringfold/webhooks, readOnly: true }
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $postgres }}
        - name: postgres
          secret: { secretName: {{ quote . }} }
        {{- end }}
        {{- if or .Values.model.source .Values.model.previousSource }}
        - name: model
          configMap: { name: {{ $name }}-model }
        {{- end }}
        {{- with .Values.tls.existingSecret }}
        - name: tls
          secret: { secretName: {{ quote . }} }
        {{- end }}
        {{- with (.Values.webhooks).existingSecret }}
        - name: webhooks
          secret: { secretName: {{ quote . }} }
        {{- end }}
  {{- if not $postgres }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
  {{- end }}
