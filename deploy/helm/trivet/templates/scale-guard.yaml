{{- if .Values.scaleGuard }}
{{- $name := printf "%s.%s.scale" (include "trivet.name" .) .Release.Namespace }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ include "trivet.name" . }}]
  variables:
    - {name: wanted, expression: "object.spec.?replicas.orValue(0)"}
  validations:
    # 0 stops the whole cluster. Helm updates this policy last, so its own change passes by the
    # annotation, which a Scale object lacks.
    - expression: >-
        variables.wanted == 0 ||
        variables.wanted == oldObject.spec.?replicas.orValue(0) ||
        string(variables.wanted) == object.metadata.?annotations[?'trivet/replicas'].orValue('{{ .Values.replicas }}')
      message: >-
        this would neither drain nor add Trivet nodes. Run helm upgrade --reuse-values --set replicas=N instead
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
