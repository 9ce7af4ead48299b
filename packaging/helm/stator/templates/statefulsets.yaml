{{- $name := .Release.Name }}
{{- $values := .Values }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty (get (default dict .Values.config) "tls")) }}
{{- range $zone := list "a" "b" "c" }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-{{ $zone }}
spec:
  # Without replicas, so that an upgrade does not undo `kubectl scale`.
  serviceName: {{ $name }}-nodes
  podManagementPolicy: Parallel
  # Rolling updates heed no disruption budget: the three sets would stop all zones at once.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: {{ toJson $name }}, zone: {{ $zone }}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources:
          requests: {storage: {{ toJson $values.storage.size }}}
  template:
    metadata:
      labels: {app: {{ toJson $name }}, zone: {{ $zone }}}
    spec:
      nodeSelector: {{ dict $values.zoneLabel (get $values.zones $zone) | toJson }}
      {{- with $values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with $values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ toJson . }}
        {{- end }}
      {{- end }}
      {{- with $values.serviceAccountName }}
      serviceAccountName: {{ toJson . }}
      {{- end }}
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: {{ add 60 (int $values.shutdownDelay) }}
      containers:
        - name: stator
          image: {{ toJson $values.image }}
          imagePullPolicy: IfNotPresent
          command: [sh, /etc/stator/start]
          {{- if and $values.archive.enabled $values.archive.secret }}
          envFrom:
            - secretRef: {name: {{ toJson $values.archive.secret }}}
          {{- end }}
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            {{- $names := list }}
            {{- range $values.env }}
            {{- $names = append $names .name }}
            - {{ toJson . }}
            {{- end }}
            {{- if not (has "STATOR_MEMORY" $names) }}
            - {name: STATOR_MEMORY, value: "75%"} # Of the limit below; the rest is for the page cache.
            {{- end }}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          ports:
            - {name: http, containerPort: 8000}
            - {name: rpc, containerPort: 7400}
            - {name: metrics, containerPort: 9464}
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          startupProbe:
            httpGet: {path: /, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            failureThreshold: 720
          resources:
            requests: {cpu: {{ toString $values.cpu | toJson }}, memory: {{ toJson $values.memory }}}
            limits: {memory: {{ toJson $values.memory }}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: run, mountPath: /run/stator}
            - {name: config, mountPath: /etc/stator}
            - {name: keys, mountPath: /etc/stator-keys}
            {{- if $values.rpcTls.enabled }}
            - {name: certificates, mountPath: /etc/stator-certificates}
            {{- end }}
            {{- range $index, $secret := $values.extraSecrets }}
            - {name: secret-{{ $index }}, mountPath: /etc/stator-secrets/{{ $secret }}}
            {{- end }}
      volumes:
        - {name: run, emptyDir: {}}
        - {name: config, configMap: {name: {{ toJson $name }}}}
        - {name: keys, secret: {secretName: {{ toJson $values.credentialsSecret }}}}
        {{- if $values.rpcTls.enabled }}
        - {name: certificates, secret: {secretName: {{ toJson $values.rpcTls.secret }}}}
        {{- end }}
        {{- range $index, $secret := $values.extraSecrets }}
        - {name: secret-{{ $index }}, secret: {secretName: {{ toJson $secret }}}}
        {{- end }}
{{- end }}
