{{- /*
The Secrets are hooks, so that they belong to no revision: a rollback cannot revive a revoked token, and they outlive
helm uninstall like the volumes. Helm replaces a hook by deleting it, so a Secret is rendered only if it must change.
With helm template they are plain resources, because a tool that runs hooks would replace them at every sync.
*/}}
{{- if not .Values.keys.existingSecret }}
{{- $generated := include "carillon.generated" . | fromYaml }}
{{- with .Values.keys.adminToken }}
{{- if not (or .existingSecret (hasKey $generated.tokens .secretKey)) }}
{{- fail (printf "config.%s is missing: add it, or set keys.adminToken.secretKey to another admin.NAME" .secretKey) }}
{{- end }}
{{- end }}
{{- range $suffix, $data := $generated }}
{{- $old := lookup "v1" "Secret" $.Release.Namespace (printf "%s-%s" (include "carillon.fullname" $) $suffix) }}
{{- if ne (toJson $old.data) (toJson $data) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "carillon.metadata" (list $ (print "-" $suffix) "node") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    {{- if include "carillon.isConnected" $ }}
    helm.sh/hook: pre-install,pre-upgrade
    # After the hooks that can refuse an upgrade, and that need the admin token which the nodes know.
    helm.sh/hook-weight: "10"
    {{- end }}
type: {{ include "carillon.secretType" $ }}
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
