{{- $backup := .Values.backup }}
{{- if and $backup.s3 $backup.existingClaim }}
{{- fail "set backup.s3 or backup.existingClaim, not both" }}
{{- end }}
{{- if or $backup.s3 $backup.existingClaim -}}
{{- $hasCertificate := and .Values.tls.existingSecret .Values.tls.mutual }}
{{- if not (or $backup.existingSecret $hasCertificate .Values.env.RINGFOLD_INSECURE) }}
{{- fail "the nodes would refuse the backup's pod. Set backup.existingSecret to a Secret with an operator's RINGFOLD_TOKEN" }}
{{- end -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "ringfold.name" . }}-backup
  labels: {{- include "ringfold.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that cannot start or finish must not hold up all later ones.
      activeDeadlineSeconds: 86400
      template:
        metadata:
          labels:
            {{- include "ringfold.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "ringfold.pod" . | nindent 10 }}
          restartPolicy: Never
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          containers:
            - name: backup
              {{- include "ringfold.container" . | nindent 14 }}
              args:
                - backup
                - {{ $backup.s3 | default "/backups" | quote }}
                - --once
                - --keep={{ $backup.keep }}
                {{- with $backup.scrubAfter }}
                - --scrub-after={{ . }}
                {{- end }}
              env:
                - name: RINGFOLD_CONTROL
                  value: {{ include "ringfold.serviceHost" . }}:7401
                {{- include "ringfold.env" (include "ringfold.commandTls" . | fromYaml) | trim | nindent 16 }}
              {{- with $backup.existingSecret }}
              envFrom:
                - secretRef: { name: {{ quote . }} }
              {{- end }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - { name: tmp, mountPath: /tmp }
                {{- if $backup.existingClaim }}
                - { name: backups, mountPath: /backups }
                {{- end }}
                {{- if .Values.tls.existingSecret }}
                - { name: tls, mountPath: /etc/ringfold/tls, readOnly: true }
                {{- end }}
          volumes:
            - name: tmp
              emptyDir: {}
            {{- with $backup.existingClaim }}
            - name: backups
              persistentVolumeClaim: { claimName: {{ quote . }} }
            {{- end }}
            {{- with .Values.tls.existingSecret }}
            - name: tls
              secret: { secretName: {{ quote . }} }
            {{- end }}
{{- end }}
