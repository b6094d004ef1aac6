{{- /* Generates only what the installed Secrets lack. Like the volumes, they outlive helm uninstall. */}}
{{- if not .Values.keys.existingSecret }}
{{- $name := include "carillon.fullname" . }}
{{- $oldKeys := (lookup "v1" "Secret" .Release.Namespace (print $name "-keys")).data | default dict }}
{{- $oldTokens := (lookup "v1" "Secret" .Release.Namespace (print $name "-tokens")).data | default dict }}
{{- $nodeKey := "node.cluster.private_key" }}
{{- $keys := dict $nodeKey (get $oldKeys $nodeKey | default (randAlphaNum 40 | b64enc)) }}
{{- $tokens := dict }}
{{- $year2100 := 4102444800000 }}
{{- range $role, $owners := pick .Values.config "producer" "reader" "admin" }}
{{- range $owner, $section := $owners }}
{{- if kindIs "map" $section }}
{{- $key := print $role "." $owner }}
{{- $token := get $oldTokens $key | b64dec | default (print "crl_" (randAlphaNum 64 | sha256sum)) }}
{{- $file := printf "sha256 = %q\nexpires_at_ms = %d\n" (sha256sum $token) $year2100 }}
{{- $_ := set $tokens $key (b64enc $token) }}
{{- $_ := set $keys (print $key ".token") (b64enc $file) }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.keys.adminToken }}
{{- if not (or .existingSecret (hasKey $tokens .secretKey)) }}
{{- fail (printf "config.%s is missing: add it, or set keys.adminToken.secretKey to another admin.NAME" .secretKey) }}
{{- end }}
{{- end }}
{{- range $suffix, $data := dict "-keys" $keys "-tokens" $tokens }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "carillon.metadata" (list $ $suffix "node") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
