{{/* Node IDs and addresses are made from this name, so it must never change. */}}
{{- define "trivet.name" -}}
{{- $name := ternary .Release.Name (printf "%s-trivet" .Release.Name) (contains "trivet" .Release.Name) -}}
{{- if gt (len $name) 45 }}{{ fail (printf "%s has more than 45 characters; choose a shorter release name" $name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{- define "trivet.domain" -}}
{{ include "trivet.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "trivet.secret" -}}
{{ .Values.auth.existingSecret | default (include "trivet.name" .) }}
{{- end }}

{{- define "trivet.selector" -}}
app.kubernetes.io/name: trivet
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "trivet.labels" -}}
{{ include "trivet.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* What the nodes' pods and the drain hook's pod have in common. */}}
{{- define "trivet.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "trivet.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "trivet.password" -}}
- name: REDISCLI_AUTH
  valueFrom:
    secretKeyRef: {name: {{ include "trivet.secret" . | quote }}, key: password}
{{- end }}

{{/* The directives whose change restarts the pods. */}}
{{- define "trivet.config" -}}
dir /data
bind * -::*
metrics-bind *
metrics-port 9379
cluster-enabled yes
cluster-port 16379
requirepass-file /secrets/auth/password
peer-secret-file /secrets/auth/peer-secret
{{- if .Values.tls.existingSecret }}
port 0
tls-port 6379
tls-replication yes
tls-auth-clients {{ ternary "yes" "no" .Values.tls.authClients }}
tls-cert-file /secrets/tls/tls.crt
tls-key-file /secrets/tls/tls.key
tls-ca-cert-file /secrets/tls/ca.crt
{{- else if .Values.tls.authClients }}
{{- fail "tls.authClients needs tls.existingSecret" }}
{{- end }}
{{- with .Values.backup }}
{{- if and .s3 .existingClaim }}
{{- fail "set only one of backup.s3 and backup.existingClaim" }}
{{- else if or .s3 .existingClaim }}
backup-to {{ .s3 | default "/backups" | quote }}
backup-every {{ int .everySeconds }}
backup-keep {{ int .keep }}
archive-log {{ ternary "yes" "no" .archiveLog }}
{{- if .keySecret }}
backup-key-file /secrets/backup/backup-key
{{- end }}
{{- else if or .archiveLog .keySecret }}
{{- fail "backup.archiveLog and backup.keySecret need backup.s3 or backup.existingClaim" }}
{{- end }}
{{- end }}
{{- with (.Values.tier).s3 }}
tier-to {{ quote . }}
tier-local-size {{ $.Values.tier.localSize }}
{{- end }}
{{ .Values.config }}
{{- end }}
