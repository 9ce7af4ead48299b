# Stator on Kubernetes: three zones, one node in each. Before `kubectl apply -f`, set what is marked with CHANGE.
# docs/operate/cluster.md tells how to grow, shrink and upgrade the cluster, and how to replace a volume.
apiVersion: v1
kind: ConfigMap
metadata:
  name: stator
data:
  # The nodes that the cluster begins with. Later ones add themselves (start).
  cluster.yaml: |
    nodes:
      - {name: stator-a-0, zone: a, rpc: "stator-a-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
      - {name: stator-b-0, zone: b, rpc: "stator-b-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
      - {name: stator-c-0, zone: c, rpc: "stator-c-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
    metrics: "0.0.0.0:9464"
    credentialsFile: /etc/stator-keys/credentials.yaml
    # Backups and point-in-time recovery need it. Keep the bucket outside this Kubernetes cluster.
    archive: s3://your-bucket/stator # CHANGE
    archiveEndpoint: https://s3.example:9000 # CHANGE, or remove it for Amazon S3
  # An empty volume is filled from the other nodes where the node was a member.
  start: |
    set -eu
    zone=${HOSTNAME%-*}
    zone=${zone##*-}
    join=
    cp /etc/stator/cluster.yaml /run/stator/cluster.yaml
    if [ "${HOSTNAME##*-}" != 0 ]; then
      join=--join
      sed -i "/^nodes:/a\\  - {name: $HOSTNAME, zone: $zone, rpc: \"$HOSTNAME.stator-nodes:7400\", http: \"0.0.0.0:8000\", dataDir: /data/stator}" \
        /run/stator/cluster.yaml
    fi
    # The node listens at its name, which may lead to the pod before it for as long as DNS caches it.
    seconds=0
    until getent ahosts "$HOSTNAME.stator-nodes" | grep -q "^$POD_IP " || [ $((seconds += 1)) -gt 60 ]; do sleep 1; done
    exec stator node --config /run/stator/cluster.yaml --name "$HOSTNAME" --disk-replaced $join
---
apiVersion: v1
kind: Secret
metadata:
  name: stator-keys
stringData:
  credentials.yaml: |
    credentials:
      - {accessKeyId: AKIDEXAMPLE, secretAccessKey: choose-your-own, operator: true} # CHANGE
---
# The credentials of the archive's bucket.
apiVersion: v1
kind: Secret
metadata:
  name: stator-archive
stringData:
  AWS_ACCESS_KEY_ID: key-of-the-bucket # CHANGE
  AWS_SECRET_ACCESS_KEY: secret-of-the-bucket # CHANGE
  AWS_REGION: us-east-1 # CHANGE
---
# For clients: http://stator:8000
apiVersion: v1
kind: Service
metadata:
  name: stator
spec:
  selector: {app: stator}
  ports:
    - {name: http, port: 8000}
---
# For the nodes among themselves, which look for each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: stator-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: stator}
  ports:
    - {name: rpc, port: 7400}
---
# Nodes are drained one at a time: two zones of three have to be there.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: stator
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: stator}
---
# Only the nodes reach the port that they talk to each other on.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stator
spec:
  podSelector:
    matchLabels: {app: stator}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: stator}
    - ports:
        - port: 8000
        - port: 9464
---
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: stator-a}
    spec:
      <<: &set
        # Without replicas, so that another apply does not undo `kubectl scale`.
        serviceName: stator-nodes
        podManagementPolicy: Parallel
        # Rolling updates heed no disruption budget: the three sets would stop all zones at once.
        updateStrategy: {type: OnDelete, rollingUpdate: null}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec:
              accessModes: [ReadWriteOnce]
              resources:
                requests: {storage: 20Gi} # CHANGE
      selector:
        matchLabels: {app: stator, zone: a}
      template:
        metadata:
          labels: {app: stator, zone: a}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-a} # CHANGE
          <<: &pod
            automountServiceAccountToken: false
            securityContext:
              runAsNonRoot: true
              runAsUser: 10001
              runAsGroup: 10001
              fsGroup: 10001
              seccompProfile: {type: RuntimeDefault}
            terminationGracePeriodSeconds: 60
            containers:
              - name: stator
                image: stator # CHANGE
                imagePullPolicy: IfNotPresent
                command: [sh, /etc/stator/start]
                envFrom:
                  - secretRef: {name: stator-archive}
                env:
                  - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
                  - {name: STATOR_MEMORY, value: "75%"} # Of the limit below; the rest is for the page cache.
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                ports:
                  - {name: http, containerPort: 8000}
                  - {name: rpc, containerPort: 7400}
                  - {name: metrics, containerPort: 9464}
                readinessProbe:
                  httpGet: {path: /ready, port: http}
                  periodSeconds: 5
                  timeoutSeconds: 3
                livenessProbe:
                  httpGet: {path: /, port: http}
                  periodSeconds: 10
                  timeoutSeconds: 3
                  failureThreshold: 6
                startupProbe:
                  httpGet: {path: /, port: http}
                  periodSeconds: 5
                  failureThreshold: 720
                resources:
                  requests: {cpu: "1", memory: 2Gi}
                  limits: {memory: 2Gi}
                volumeMounts:
                  - {name: data, mountPath: /data}
                  - {name: run, mountPath: /run/stator}
                  - {name: config, mountPath: /etc/stator}
                  - {name: keys, mountPath: /etc/stator-keys}
            volumes:
              - {name: run, emptyDir: {}}
              - {name: config, configMap: {name: stator}}
              - {name: keys, secret: {secretName: stator-keys}}
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: stator-b}
    spec:
      <<: *set
      selector:
        matchLabels: {app: stator, zone: b}
      template:
        metadata:
          labels: {app: stator, zone: b}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-b} # CHANGE
          <<: *pod
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: stator-c}
    spec:
      <<: *set
      selector:
        matchLabels: {app: stator, zone: c}
      template:
        metadata:
          labels: {app: stator, zone: c}
        spec:
          nodeSelector: {topology.kubernetes.io/zone: zone-c} # CHANGE
          <<: *pod
