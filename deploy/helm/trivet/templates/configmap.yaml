apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "trivet.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
data:
  kv.conf: |
    {{- include "trivet.config" . | nindent 4 }}
    {{- if .Values.autoJoin }}
    # Only a starting node needs this list, so a change of replicas restarts no pod.
    cluster-nodes{{ range until (int .Values.replicas) }} {{ include "trivet.name" $ }}-{{ . }}.{{ include "trivet.domain" $ }}:6379{{ end }}
    {{- end }}
