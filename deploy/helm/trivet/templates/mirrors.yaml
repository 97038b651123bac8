{{- range $name, $link := .Values.mirrors }}
{{- $selector := dict "app.kubernetes.io/name" "trivet-mirror" "app.kubernetes.io/instance" $.Release.Name "trivet/link" $name }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "trivet.name" $ }}-mirror-{{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" $ | nindent 4 }}
spec:
  replicas: {{ dig "replicas" 1 $link }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $selector $.Values.podLabels | toJson }}
    spec:
      {{- include "trivet.pod" $ | nindent 6 }}
      containers:
        - name: runner
          {{- include "trivet.container" $ | nindent 10 }}
          command: [kv, mirror, run, {{ quote $name }}]
          args: {{ toJson $link.args }}
          env:
            {{- include "trivet.password" $ | nindent 12 }}
            {{- if $link.fromThisRelease }}
            - {name: KV_SOURCE_AUTH, value: $(REDISCLI_AUTH)}
            {{- end }}
            {{- with $link.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          resources: {{ $link.resources | default (dict "limits" (dict "memory" "1Gi")) | toJson }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $.Values.tls.existingSecret }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
            {{- if $link.existingSecret }}
            - {name: link, mountPath: /secrets/link, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $.Values.tls.existingSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with $link.existingSecret }}
        - {name: link, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
{{- end }}
