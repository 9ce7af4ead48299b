# Stator on Kubernetes: three zones, one node in each. bin/manifest generates this file from the Helm chart.
# Before `kubectl apply -f`, create the Secrets stator-keys and stator-archive, and in your copy set what is marked with CHANGE.
# docs/operate/kubernetes.md tells how, and how to grow and shrink the cluster and replace a volume.
---
# Only the nodes reach the port that they talk to each other on.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "stator"
spec:
  podSelector:
    matchLabels: {app: "stator"}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: "stator"}
    - ports:
        - port: 8000
        - port: 9464
---
# Nodes are drained one at a time: two zones of three have to be there.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "stator"
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: "stator"}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "stator"
data:
  # The nodes that the cluster begins with. Later ones add themselves (start).
  cluster.yaml: |
    nodes:
      - {name: stator-a-0, zone: a, rpc: "stator-a-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
      - {name: stator-b-0, zone: b, rpc: "stator-b-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
      - {name: stator-c-0, zone: c, rpc: "stator-c-0.stator-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
    metrics: "0.0.0.0:9464"
    credentialsFile: /etc/stator-keys/credentials.yaml
    archive: s3://your-bucket/stator # CHANGE
    archiveEndpoint: https://s3.example:9000 # CHANGE, or remove it for Amazon S3
    shutdownDelay: 15 # Remove it for an image that does not know this key.
    ...
  start: |
    #!/bin/sh
    # Starts the node of the pod RELEASE-ZONE-NUMBER. After a restart of their container, older pods run this script too.
    set -eu
    # shellcheck disable=SC3028 # The container's environment has it.
    pod=$HOSTNAME
    zone=${pod%-*}
    zone=${zone##*-}
    host=$pod.${pod%-*-*}-nodes
    config=/run/stator/cluster.yaml
    join=
    [ "${pod##*-}" = 0 ] || join=--join
    # A pod keeps its first configuration, because its image may refuse the keys of a later one.
    if [ ! -s $config ]; then
      if [ -z "$join" ]; then
        cat /etc/stator/cluster.yaml
      else
        sed "/^nodes:/a\\  - {name: $pod, zone: $zone, rpc: \"$host:7400\", http: \"0.0.0.0:8000\", dataDir: /data/stator}" \
          /etc/stator/cluster.yaml
      fi >$config
    fi
    if [ -d /etc/stator-certificates ] && [ ! -e "/etc/stator-certificates/$pod.crt" ]; then
      echo "stator: this pod has no certificate. Run 'stator certificates $pod', and add both files to the Secret." >&2
      exit 2
    fi
    # The node listens at its name, which may lead to the pod before it for as long as DNS caches it.
    seconds=0
    until getent ahosts "$host" | grep -q "^$POD_IP " || [ $((seconds += 1)) -gt 60 ]; do sleep 1; done
    # An empty volume is filled from the other nodes where the node was a member.
    exec stator node --config $config --name "$pod" --disk-replaced $join
---
# For clients.
apiVersion: v1
kind: Service
metadata:
  name: "stator"
spec:
  selector: {app: "stator"}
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
  selector: {app: "stator"}
  ports:
    - {name: rpc, port: 7400}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stator-a
spec:
  # Without replicas, so that an upgrade does not undo `kubectl scale`.
  serviceName: stator-nodes
  podManagementPolicy: Parallel
  # Rolling updates heed no disruption budget: the three sets would stop all zones at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "stator", zone: a}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"} # CHANGE
  template:
    metadata:
      labels: {app: "stator", zone: a}
    spec:
      nodeSelector: {"topology.kubernetes.io/zone":"zone-a"} # CHANGE
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 75
      containers:
        - name: stator
          image: "stator" # CHANGE
          imagePullPolicy: IfNotPresent
          command: [sh, /etc/stator/start]
          envFrom:
            - secretRef: {name: "stator-archive"}
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: STATOR_MEMORY, value: "75%"} # Of the limit below; the rest is for the page cache.
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          ports:
            - {name: http, containerPort: 8000}
            - {name: rpc, containerPort: 7400}
            - {name: metrics, containerPort: 9464}
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          startupProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 5
            failureThreshold: 720
          resources:
            requests: {cpu: "1", memory: "2Gi"}
            limits: {memory: "2Gi"}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: run, mountPath: /run/stator}
            - {name: config, mountPath: /etc/stator}
            - {name: keys, mountPath: /etc/stator-keys}
      volumes:
        - {name: run, emptyDir: {}}
        - {name: config, configMap: {name: "stator"}}
        - {name: keys, secret: {secretName: "stator-keys"}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stator-b
spec:
  # Without replicas, so that an upgrade does not undo `kubectl scale`.
  serviceName: stator-nodes
  podManagementPolicy: Parallel
  # Rolling updates heed no disruption budget: the three sets would stop all zones at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "stator", zone: b}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"} # CHANGE
  template:
    metadata:
      labels: {app: "stator", zone: b}
    spec:
      nodeSelector: {"topology.kubernetes.io/zone":"zone-b"} # CHANGE
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 75
      containers:
        - name: stator
          image: "stator" # CHANGE
          imagePullPolicy: IfNotPresent
          command: [sh, /etc/stator/start]
          envFrom:
            - secretRef: {name: "stator-archive"}
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: STATOR_MEMORY, value: "75%"} # Of the limit below; the rest is for the page cache.
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          ports:
            - {name: http, containerPort: 8000}
            - {name: rpc, containerPort: 7400}
            - {name: metrics, containerPort: 9464}
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          startupProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 5
            failureThreshold: 720
          resources:
            requests: {cpu: "1", memory: "2Gi"}
            limits: {memory: "2Gi"}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: run, mountPath: /run/stator}
            - {name: config, mountPath: /etc/stator}
            - {name: keys, mountPath: /etc/stator-keys}
      volumes:
        - {name: run, emptyDir: {}}
        - {name: config, configMap: {name: "stator"}}
        - {name: keys, secret: {secretName: "stator-keys"}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stator-c
spec:
  # Without replicas, so that an upgrade does not undo `kubectl scale`.
  serviceName: stator-nodes
  podManagementPolicy: Parallel
  # Rolling updates heed no disruption budget: the three sets would stop all zones at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: "stator", zone: c}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: "20Gi"} # CHANGE
  template:
    metadata:
      labels: {app: "stator", zone: c}
    spec:
      nodeSelector: {"topology.kubernetes.io/zone":"zone-c"} # CHANGE
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 75
      containers:
        - name: stator
          image: "stator" # CHANGE
          imagePullPolicy: IfNotPresent
          command: [sh, /etc/stator/start]
          envFrom:
            - secretRef: {name: "stator-archive"}
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: STATOR_MEMORY, value: "75%"} # Of the limit below; the rest is for the page cache.
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          ports:
            - {name: http, containerPort: 8000}
            - {name: rpc, containerPort: 7400}
            - {name: metrics, containerPort: 9464}
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          startupProbe:
            httpGet: {path: /, port: http, scheme: HTTP}
            periodSeconds: 5
            failureThreshold: 720
          resources:
            requests: {cpu: "1", memory: "2Gi"}
            limits: {memory: "2Gi"}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: run, mountPath: /run/stator}
            - {name: config, mountPath: /etc/stator}
            - {name: keys, mountPath: /etc/stator-keys}
      volumes:
        - {name: run, emptyDir: {}}
        - {name: config, configMap: {name: "stator"}}
        - {name: keys, secret: {secretName: "stator-keys"}}
