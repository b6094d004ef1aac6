{{/* Not empty if lookup reaches a cluster, which it does not with helm template. */}}
{{- define "carillon.isConnected" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/*
The type of a new generated Secret. helm template generates other keys each time. Kubernetes refuses to change a
Secret's type, so a random one keeps a later rendering from replacing the keys, and puts the remedy into the error.
*/}}
{{- define "carillon.secretType" -}}
{{- if include "carillon.isConnected" . }}Opaque
{{- else }}carillon/use-existing-secrets-with-helm-template-{{ randAlphaNum 12 | lower }}
{{- end }}
{{- end }}

{{/* A rollback brings back no generated token, so the pods of an earlier revision must start without theirs. */}}
{{- define "carillon.isTokenOptional" -}}
{{ empty .Values.keys.adminToken.existingSecret }}
{{- end }}

{{/* The data of the Secrets NAME-keys and NAME-tokens, as YAML. Generates only what the installed ones lack. */}}
{{- define "carillon.generated" -}}
{{- /* Kept in the values, so that all templates see the same random results. */}}
{{- if not .Values._generated }}
{{- $name := include "carillon.fullname" . }}
{{- $oldTokens := (lookup "v1" "Secret" .Release.Namespace (print $name "-tokens")).data | default dict }}
{{- $keys := dict "node.cluster.private_key" (randAlphaNum 40 | b64enc) }}
{{- range $file, $data := (lookup "v1" "Secret" .Release.Namespace (print $name "-keys")).data }}
{{- if not (hasSuffix ".token" $file) }}{{ $_ := set $keys $file $data }}{{ end }}
{{- end }}
{{- $tokens := dict }}
{{- $year2100 := 4102444800000 }}
{{- range $role, $owners := pick (include "carillon.config" . | fromYaml) "producer" "reader" "admin" }}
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
{{- $_ := set .Values "_generated" (dict "keys" $keys "tokens" $tokens) }}
{{- end }}
{{- toYaml .Values._generated }}
{{- end }}

{{/* The simulator's service account as Secret data, if an app needs it. An RSA key takes Helm seconds to generate. */}}
{{- define "carillon.simulatorAccount" -}}
{{- if include "carillon.simulatesAndroid" . }}
{{- $account := dict "type" "service_account" "project_id" "carillon-simulator" "private_key_id" "simulator" }}
{{- $_ := set $account "client_email" "sender@carillon-simulator.invalid" }}
{{- $_ := set $account "private_key" (genPrivateKey "rsa") -}}
service-account.json: {{ toJson $account | b64enc }}
{{- end }}
{{- end }}

{{/* New Secret data for a simulator. */}}
{{- define "carillon.simulatorCredentials" -}}
{{- $ca := genCAWithKey "Carillon APNs simulator" 3650 (genPrivateKey "ecdsa") }}
{{- $server := genSignedCertWithKey "localhost" nil (list "localhost") 3650 $ca (genPrivateKey "ecdsa") -}}
ca.pem: {{ b64enc $ca.Cert }}
ca-key.pem: {{ b64enc $ca.Key }}
server.pem: {{ b64enc $server.Cert }}
server-key.pem: {{ b64enc $server.Key }}
AuthKey_SIMKEY0001.p8: {{ genPrivateKey "ecdsa" | b64enc }}
{{- end }}
