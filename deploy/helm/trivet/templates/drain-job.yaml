{{- $old := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "trivet.name" .) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "trivet.name" . }}-drain
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
  annotations:
    # Always rendered, because a rollback runs the hooks that were stored with its target.
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{ merge (dict "app.kubernetes.io/name" "trivet-drain") .Values.podLabels | toJson }}
    spec:
      {{- include "trivet.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: drain
          {{- include "trivet.container" . | nindent 10 }}
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "files/drain.sh" | nindent 14 }}
            - drain
          env:
            - {name: NAME, value: {{ include "trivet.name" . }}}
            - {name: DOMAIN, value: {{ include "trivet.domain" . }}}
            - {name: REPLICAS, value: "{{ .Values.replicas }}"}
            - {name: OLD_REPLICAS, value: "{{ max (dig "spec" "replicas" 0 $old) (dig "metadata" "annotations" "trivet/replicas" 0 $old) }}"}
            {{- include "trivet.password" . | nindent 12 }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          {{- if .Values.tls.existingSecret }}
          args: [--cacert=/secrets/tls/ca.crt, --cert=/secrets/tls/tls.crt, --key=/secrets/tls/tls.key]
          {{- end }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with .Values.tls.existingSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
