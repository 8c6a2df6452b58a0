# A partition has three replicas, so it survives the loss of one pod, however many there are. On PostgreSQL, a pod that
# stops needs another one to hand its partitions to.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "ringfold.name" . }}
  labels: {{- include "ringfold.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "ringfold.nodeLabels" . | nindent 6 }}
