{{- /* Creates no object. It refuses the slips that values.schema.json cannot see or explain, all in one message. */}}
{{- $values := .Values }}
{{- $slips := list }}

{{- /* A node's name has 40 characters at most, and ends like -a-299. */}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,33}$" .Release.Name) }}
  {{- $slips = append $slips "The release's name must begin with a letter, and have at most 34 of a-z, 0-9 and the hyphen." }}
{{- end }}
{{- if not $values.image }}
  {{- $slips = append $slips "Set image to Stator's image in your registry." }}
{{- end }}
{{- if ne (values $values.zones | compact | uniq | len) 3 }}
  {{- $slips = append $slips "Set zones.a, zones.b and zones.c to three different zones." }}
{{- end }}
{{- if not $values.credentialsSecret }}
  {{- $slips = append $slips "Set credentialsSecret to the name of the Secret with the access keys." }}
{{- end }}
{{- if and $values.rpcTls.enabled (not $values.rpcTls.secret) }}
  {{- $slips = append $slips "Set rpcTls.secret to the name of the Secret with the certificates, or rpcTls.enabled to false." }}
{{- end }}
{{- if $values.archive.enabled }}
  {{- if not $values.archive.url }}
    {{- $slips = append $slips "Set archive.url to s3://BUCKET/PREFIX, or archive.enabled to false for a cluster without backups." }}
  {{- end }}
  {{- if not (or $values.archive.secret $values.serviceAccountName) }}
    {{- $slips = append $slips "Set archive.secret to the name of the Secret with the bucket's key, or set serviceAccountName." }}
  {{- end }}
{{- end }}

{{- $texts := dict "image" $values.image "archive.url" $values.archive.url "archive.endpoint" $values.archive.endpoint }}
{{- range $zone, $text := $values.zones }}
  {{- $_ := set $texts (print "zones." $zone) $text }}
{{- end }}
{{- range $key, $text := $texts }}
  {{- if regexMatch `\b(your-(bucket|zone)|CHANGE(ME)?)\b|\.example([:/]|$)` (toString $text) }}
    {{- $slips = append $slips (printf "%s is still a placeholder: %s" $key $text) }}
  {{- end }}
{{- end }}

{{- $owners := dict "nodes" "zones" "metrics" "monitoring" "credentials" "credentialsSecret" "credentialsFile" "credentialsSecret"
      "rpcTls" "rpcTls" "archive" "archive.url" "archiveEndpoint" "archive.endpoint" "shutdownDelay" "shutdownDelay" }}
{{- range $key, $value := $values.config }}
  {{- if hasKey $owners $key }}
    {{- $slips = append $slips (printf "Remove config.%s, and use the chart's value %s." $key (get $owners $key)) }}
  {{- else if and (eq $key "throttling") (kindIs "bool" $value) }}
    {{- $slips = append $slips "Put config.throttling in quotes: Helm reads off as false." }}
  {{- end }}
{{- end }}

{{- /* Each Secret with the entries that it must have. */}}
{{- $needs := list (list $values.credentialsSecret "credentials.yaml") }}
{{- if $values.rpcTls.enabled }}
  {{- $need := list $values.rpcTls.secret "authority.crt" }}
  {{- range list "a" "b" "c" }}
    {{- $need = concat $need (list (printf "%s-%s-0.crt" $.Release.Name .) (printf "%s-%s-0.key" $.Release.Name .)) }}
  {{- end }}
  {{- $needs = append $needs $need }}
{{- end }}
{{- if $values.archive.enabled }}
  {{- $key := ternary (list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY") list (empty $values.serviceAccountName) }}
  {{- $needs = append $needs (prepend $key $values.archive.secret) }}
{{- end }}
{{- range $values.extraSecrets }}
  {{- $needs = append $needs (list .) }}
{{- end }}
{{- range $need := $needs }}
  {{- with $name := first $need }}
    {{- with lookup "v1" "Secret" $.Release.Namespace $name }}
      {{- $data := default dict .data }}
      {{- range rest $need }}
        {{- if not (get $data .) }}
          {{- $slips = append $slips (printf "The Secret %s lacks %s." $name .) }}
        {{- end }}
      {{- end }}
      {{- if hasKey $data "authority.key" }}
        {{- $slips = append $slips (printf "Remove authority.key from the Secret %s: whoever has it can add nodes." $name) }}
      {{- end }}
      {{- if regexMatch `choose-(your-own|a[-a-z]*-secret)` (get $data "credentials.yaml" | b64dec) }}
        {{- $slips = append $slips (printf "The Secret %s has a secret from the manual's examples. Choose your own." $name) }}
      {{- end }}
    {{- else }}
      {{- /* Without a cluster, as in `helm template`, even the list of Secrets is missing. */}}
      {{- if lookup "v1" "Secret" $.Release.Namespace "" }}
        {{- $slips = append $slips (printf "Create the Secret %s in the namespace %s first." $name $.Release.Namespace) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with $slips }}
  {{- fail (print "\n" (join "\n" .)) }}
{{- end }}
