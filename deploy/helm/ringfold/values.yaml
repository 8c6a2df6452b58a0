image:
  # Required. Build the image from the Dockerfile, and push it to your own registry.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  # Names of Secrets for the registry.
  pullSecrets: []

# At least 3. Drain a node before you lower this number. On PostgreSQL: at least 1, and nothing needs draining.
replicas: 3

postgres:
  # Keeps the data in PostgreSQL. The nodes then form a Deployment, without `gossipKey` and `storage`.
  # A Secret that has the URL in RINGFOLD_POSTGRES. Its other keys are files that the URL can name, such as
  # sslrootcert=/etc/ringfold/postgres/ca.crt. Nodes read it when they start, so restart them after a change.
  existingSecret: ""

# The key with which nodes recognise each other: `openssl rand -base64 32`. Set one of the two.
gossipKey:
  # A Secret that has the key in RINGFOLD_GOSSIP_KEY.
  existingSecret: ""
  value: ""

tls:
  # Turns on TLS. A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The certificate must be valid for
  # servers and clients, and name ringfold.NAMESPACE.svc.cluster.local and *.ringfold-nodes.NAMESPACE.svc.cluster.local.
  # On PostgreSQL, the second name is *.NAMESPACE.pod.cluster.local, and the cluster's DNS must have such records.
  # Nodes and forwarders use a renewed Secret without a restart.
  existingSecret: ""
  # Clients and nodes must show a certificate from ca.crt.
  mutual: true

model:
  # The text of a model file: `--set-file model.source=model.ts`. It can import only ringfold/model and zod.
  source: ""
  # Paths of model files in your image. This setting and `source` take precedence over the image's RINGFOLD_MODEL.
  files: []
  # The same two for the model that the nodes ran so far, during the first step of a rollout. If they ran without
  # one, set `previousFiles: [built-in]`. See docs/guides/change-a-model.md.
  previousSource: ""
  previousFiles: []

# The volume of each node. Kubernetes does not let an upgrade change these.
storage:
  size: 20Gi
  # Default: the cluster's default class.
  className: ""

# A node sizes its heap and caches by the memory limit. A CPU limit would delay heartbeats, so there is none.
resources:
  requests:
    cpu: 1
    memory: 1Gi
  limits:
    memory: 1Gi

# More options of the nodes, such as `RINGFOLD_PARTITIONS: 32`. See docs/reference/configuration.md.
env: {}

backup:
  # Set one of the two to turn on backups: s3://bucket/prefix, or the name of a PersistentVolumeClaim.
  s3: ""
  existingClaim: ""
  schedule: "0 * * * *"
  keep: 30d
  # Erases removed customers from the backups this long after their removal. Empty: never.
  scrubAfter: ""
  # A Secret with variables for the job: an operator's RINGFOLD_TOKEN, and AWS_* for S3.
  existingSecret: ""
  # For access to S3 by workload identity.
  serviceAccountName: ""
  resources:
    requests:
      cpu: 250m
      memory: 512Mi
    limits:
      memory: 1Gi

signIn:
  # A Secret with RINGFOLD_OIDC_ISSUER, RINGFOLD_OIDC_CLIENT_ID, RINGFOLD_OIDC_CLIENT_SECRET and RINGFOLD_CONSOLE_URL.
  # Nodes read it when they start. See docs/guides/sign-in.md.
  existingSecret: ""

webhooks:
  # A Secret with the signing secrets of shops' webhooks, each under the name of its write key. Changes need no restart.
  existingSecret: ""

# Each entry runs `ringfold forward` in a Deployment. See docs/guides/forward-events.md.
#   win-back:
#     # In these two, Kubernetes replaces $(NAME) with that variable of the Secret, and $$ with $.
#     url: https://example.com/in
#     args: [--segment, lapsed]
#     # A Secret with RINGFOLD_WEBHOOK_SECRET and RINGFOLD_TOKEN.
#     # It can also hold RINGFOLD_WEBHOOK_HEADERS and HTTPS_PROXY.
#     existingSecret: win-back
#     # Optional, as is `resources`.
#     replicas: 1
forwarders: {}

# The Service for clients and an Ingress, which may need annotations on it.
service:
  annotations: {}
# The Service that lists all pods, with their port for monitoring.
headlessService:
  annotations: {}

# The DNS domain of your Kubernetes cluster.
clusterDomain: cluster.local

# For the pods of the nodes.
podAnnotations: {}
nodeSelector: {}
tolerations: []
