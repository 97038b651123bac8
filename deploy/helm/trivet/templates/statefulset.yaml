{{- $old := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "trivet.name" .) }}
{{- $fixed := printf "tls=%t clusterDomain=%s spread.zoneLabel=%s" (not (empty .Values.tls.existingSecret)) .Values.clusterDomain .Values.spread.zoneLabel }}
{{- $installed := dig "metadata" "annotations" "trivet/fixed-values" $fixed $old }}
{{- if ne $fixed $installed }}
{{- fail (printf "a rolling upgrade cannot change these values: %s. Keep them, for example with --reuse-values" $installed) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "trivet.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "trivet.labels" . | nindent 4 }}
  annotations:
    trivet/fixed-values: {{ quote $fixed }}
    trivet/replicas: "{{ .Values.replicas }}"
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ include "trivet.name" . }}-nodes
  # No pod becomes ready alone. Upgrades still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "trivet.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "trivet.selector" . | fromYaml) .Values.podLabels | toJson }}
      annotations:
        checksum/config: {{ print (include "trivet.config" .) .Values.autoJoin | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "trivet.pod" . | nindent 6 }}
      serviceAccountName: {{ quote .Values.serviceAccountName }}
      priorityClassName: {{ quote .Values.priorityClassName }}
      affinity: {{ toJson .Values.affinity }}
      # A minute remains for the failovers and the last checkpoint.
      terminationGracePeriodSeconds: {{ add .Values.syncWaitSeconds 60 }}
      topologySpreadConstraints:
        {{- range $key, $policy := dict "topology.kubernetes.io/zone" .Values.spread.zones "kubernetes.io/hostname" .Values.spread.hosts }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          nodeTaintsPolicy: Honor
          whenUnsatisfiable: {{ $policy }}
          labelSelector:
            matchLabels:
              {{- include "trivet.selector" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: trivet
          {{- include "trivet.container" . | nindent 10 }}
          command: [kv, server, /config/kv.conf]
          args:
            - --node-id=$(POD_NAME)
            {{- if .Values.spread.zoneLabel }}
            - --zone=$(POD_ZONE)
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- with .Values.spread.zoneLabel }}
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}}
            {{- end }}
            # A removed node exits and restarts, and rejoins if its pod is not deleted after all.
            - {name: KV_IDLE_IF_REMOVED, value: "no"}
            {{- include "trivet.password" . | nindent 12 }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          envFrom: {{ toJson .Values.envFrom }}
          ports:
            - {name: redis, containerPort: 6379}
            - {name: peer, containerPort: 16379}
            - {name: metrics, containerPort: 9379}
          startupProbe:
            httpGet: {path: /live, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /live, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    {{- .Files.Get "files/await-sync.sh" | nindent 20 }}
                  - await-sync
                  - "{{ .Values.syncWaitSeconds }}"
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: auth, mountPath: /secrets/auth, readOnly: true}
            {{- if .Values.tls.existingSecret }}
            - {name: tls, mountPath: /secrets/tls, readOnly: true}
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - {name: backup-key, mountPath: /secrets/backup, readOnly: true}
            {{- end }}
            {{- if .Values.backup.existingClaim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ include "trivet.name" . }}}}
        - {name: auth, secret: {secretName: {{ include "trivet.secret" . | quote }}, defaultMode: 0440}}
        {{- with .Values.tls.existingSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.backup.keySecret }}
        - {name: backup-key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.backup.existingClaim }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
