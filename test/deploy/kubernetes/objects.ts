/** The fields of Kubernetes objects that the stand-in for the kubelet reads. */

export interface Metadata {
  name: string;
  uid: string;
  labels?: Record<string, string>;
  deletionTimestamp?: string;
}

export interface Pod {
  metadata: Metadata;
  spec: {
    containers: [Container];
    volumes: Volume[];
    restartPolicy: 'Always' | 'Never';
    terminationGracePeriodSeconds: number;
    securityContext: { runAsUser: number; runAsGroup: number; fsGroup?: number };
    nodeName?: string;
    subdomain?: string;
    hostAliases?: { ip: string; hostnames: string[] }[];
  };
}

export interface Container {
  name: string;
  image: string;
  command?: string[];
  args: string[];
  env: Variable[];
  envFrom?: { secretRef: { name: string } }[];
  ports?: { name: string; containerPort: number }[];
  volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
  startupProbe?: Probe;
  livenessProbe?: Probe;
  readinessProbe?: Probe;
  lifecycle?: { preStop: { sleep: { seconds: number } } };
}

export interface Variable {
  name: string;
  value?: string;
  valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: { name: string; key: string } };
}

export interface Probe {
  httpGet: { path: string; port: string };
  periodSeconds: number;
  timeoutSeconds: number;
  successThreshold: number;
  failureThreshold: number;
}

export interface Volume {
  name: string;
  persistentVolumeClaim?: { claimName: string };
  configMap?: { name: string };
  secret?: { secretName: string };
}

export interface Service {
  metadata: Metadata;
  spec: { selector?: Record<string, string>; clusterIP: string; publishNotReadyAddresses?: boolean };
}
