{{- $name := .Release.Name -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ toJson $name }}
data:
  # The nodes that the cluster begins with. Later ones add themselves (start).
  cluster.yaml: |
    nodes:
    {{- range list "a" "b" "c" }}
      - {name: {{ $name }}-{{ . }}-0, zone: {{ . }}, rpc: "{{ $name }}-{{ . }}-0.{{ $name }}-nodes:7400", http: "0.0.0.0:8000", dataDir: /data/stator}
    {{- end }}
    metrics: "0.0.0.0:9464"
    credentialsFile: /etc/stator-keys/credentials.yaml
    {{- if .Values.rpcTls.enabled }}
    rpcTls: {certificates: /etc/stator-certificates, required: {{ .Values.rpcTls.required }}}
    {{- end }}
    {{- if .Values.archive.enabled }}
    archive: {{ toJson .Values.archive.url }}
    {{- with .Values.archive.endpoint }}
    archiveEndpoint: {{ toJson . }}
    {{- end }}
    {{- end }}
    {{- with int .Values.shutdownDelay }}
    shutdownDelay: {{ . }}
    {{- end }}
    {{- range $key, $value := .Values.config }}
    {{- if not (kindIs "invalid" $value) }}
    {{ $key }}: {{ toJson $value }}
    {{- end }}
    {{- end }}
    ...
  start: |
    {{- .Files.Get "files/start" | trim | nindent 4 }}
