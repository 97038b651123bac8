apiVersion: v1
kind: Service
metadata:
  name: {{ include "trivet.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "trivet.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "trivet.name" . }}-nodes
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others.
  publishNotReadyAddresses: true
  selector:
    {{- include "trivet.selector" . | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
    - {name: peer, port: 16379, targetPort: peer}
    - {name: metrics, port: 9379, targetPort: metrics}
