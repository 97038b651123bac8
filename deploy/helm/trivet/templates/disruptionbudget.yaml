apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "trivet.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
spec:
  # A restarted pod counts as available only when all its copies are in sync.
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "trivet.selector" . | nindent 6 }}
