{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ toJson .Release.Name }}
  labels: {{ default dict .Values.monitoring.labels | toJson }}
spec:
  selector:
    matchLabels: {app: {{ toJson .Release.Name }}}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        # The rules and the dashboard expect this job.
        - {action: replace, targetLabel: job, replacement: stator}
        # A new pod has a new address, but it is the same node.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.prometheusRule }}
{{- $groups := list }}
{{- range (.Files.Get "files/rules.yaml" | fromYaml).groups | required "The chart's files/rules.yaml has no rules. In a checkout, it is a symbolic link." }}
{{- /* Nodes with webhooks post their alarms themselves. */}}
{{- if not (and (eq .name "stator-alarms") (get (default dict $.Values.config) "alarmWebhooks")) }}
{{- $groups = append $groups . }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ toJson .Release.Name }}
  labels: {{ default dict .Values.monitoring.labels | toJson }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
