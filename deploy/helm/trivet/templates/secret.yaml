{{- if not .Values.auth.existingSecret }}
{{- $old := lookup "v1" "Secret" .Release.Namespace (include "trivet.name" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "trivet.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release too.
    helm.sh/resource-policy: keep
data:
  password: {{ dig "data" "password" (randAlphaNum 32 | b64enc) $old | quote }}
  peer-secret: {{ dig "data" "peer-secret" (randAlphaNum 48 | b64enc) $old | quote }}
{{- end }}
