# For producers and admins: ready nodes only.
apiVersion: v1
kind: Service
metadata:
  {{- include "carillon.metadata" (list . "" "api") | nindent 2 }}
  {{- $exposed := dict "root" . "values" .Values.ingress "service" .Values.service "suffix" "" }}
  annotations: {{- include "carillon.serviceAnnotations" $exposed | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "carillon.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: http, port: 7781, targetPort: http{{ if (.Values.tls).existingSecret }}, appProtocol: https{{ end }}}
    - {name: producers, port: 7701, targetPort: producers}
---
# A DNS name for each pod. Nodes must find each other before they can become ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "carillon.metadata" (list . "-peers" "peers") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "carillon.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: control, port: 7711, targetPort: control}
    - {name: data, port: 7721, targetPort: data}
    - {name: probes, port: 7791, targetPort: probes}
---
# A seed whose address never changes, for when DNS caches still hold the pods' old addresses.
apiVersion: v1
kind: Service
metadata:
  {{- include "carillon.metadata" (list . "-join" "join") | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector: {{- include "carillon.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: control, port: 7711, targetPort: control}
