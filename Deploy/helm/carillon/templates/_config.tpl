{{/* The apps with their defaults, as YAML. */}}
{{- define "carillon.apps" -}}
{{- $example := dict "cricket" (dict "bundleId" "com.example.cricket" "environment" "simulator") }}
{{- $apps := .Values.apps | default $example | deepCopy }}
{{- range $app := $apps }}
{{- $_ := merge $app (dict "environment" "production") }}
{{- if eq $app.environment "simulator" }}
{{- $_ := mergeOverwrite $app (dict "teamId" "SIMTEAM001" "keyId" "SIMKEY0001" "secretKey" "AuthKey_SIMKEY0001.p8") }}
{{- $_ := set $app "existingSecret" (include "carillon.simulatorSecret" $) }}
{{- if hasKey $app "fcm" }}
{{- $_ := set $app "fcm" (set (omit $app.fcm "secretKey") "existingSecret" $app.existingSecret) }}
{{- end }}
{{- end }}
{{- with $app.fcm }}{{ $_ := merge . (dict "secretKey" "service-account.json") }}{{ end }}
{{- $_ := merge $app (dict "secretKey" (printf "AuthKey_%s.p8" $app.keyId)) }}
{{- end }}
{{- toYaml $apps }}
{{- end }}

{{/* The bundle IDs that the simulator serves. Empty if it is not needed. */}}
{{- define "carillon.simulated" -}}
{{- range include "carillon.apps" . | fromYaml }}
{{- if eq .environment "simulator" }}{{ .bundleId }} {{ end }}
{{- end }}
{{- end }}

{{/* Not empty if the simulator needs a Firebase service account. */}}
{{- define "carillon.simulatesAndroid" -}}
{{- range include "carillon.apps" . | fromYaml }}
{{- if and .fcm (eq .environment "simulator") }}true{{ end }}
{{- end }}
{{- end }}

{{/* The value config with the reader that takes the backups, as YAML. */}}
{{- define "carillon.config" -}}
{{- $config := deepCopy .Values.config }}
{{- if (.Values.backup).enabled }}
{{- $_ := set $config "reader" (merge ($config.reader | default dict) (dict "backup-job" (dict "export" true))) }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* The settings that the chart derives, as YAML. They are the same from three pods up, or scaling restarts pods. */}}
{{- define "carillon.settings" -}}
{{- $name := include "carillon.fullname" . }}
{{- $voters := min 3 .Values.replicaCount | int | until -}}
config_version: 1
cluster:
  voters:
    {{- range $voters }}
    - {{ $name }}-{{ . }}
    {{- end }}
  seeds:
    {{- range $voters }}
    - {{ $name }}-{{ . }}=tcp://{{ $name }}-{{ . }}.{{ $name }}-peers:7711
    {{- end }}
    - tcp://{{ $name }}-join:7711
keys:
  directory: /etc/carillon/keys
  shared_node_key: cluster
this_node:
  producers: tcp://*:7701
  control: tcp://*:7711
  data: tcp://*:7721
  http: tcp://*:7781
  {{- include "carillon.listener" (list "http" .Values.tls) | nindent 2 }}
  probes: tcp://*:7791
  {{- if .Values.phones.enabled }}
  phones: tcp://*:7771
  {{- include "carillon.listener" (list "phones" .Values.phones.tls) | nindent 2 }}
  {{- end }}
  data_dir: /data/node
  shutdown_delay_ms: {{ mul .Values.shutdownDelaySeconds 1000 }}
app:
  {{- range $key, $app := include "carillon.apps" . | fromYaml }}
  {{ quote $key }}:
    bundle_id: {{ quote $app.bundleId }}
    environment: {{ $app.environment }}
    {{- with get $.Values.phones.keys $key }}
    phone_keys:
      {{- range $index, $entry := . }}
      - {{ $entry.algorithm }}=/etc/carillon/secrets/{{ $key }}.phone-{{ $index }}
      {{- end }}
    {{- end }}
    team_id: {{ quote $app.teamId }}
    key_id: {{ quote $app.keyId }}
    key_file: /etc/carillon/secrets/{{ $key }}.p8
    {{- with $app.otherEnvironmentKeyId }}
    other_environment_key_id: {{ quote . }}
    other_environment_key_file: /etc/carillon/secrets/{{ $key }}.other.p8
    {{- end }}
    {{- with $app.fcm }}
    fcm_key_file: /etc/carillon/secrets/{{ $key }}.fcm.json
    {{- with .perMinute }}
    fcm_per_minute: {{ int . }}
    {{- end }}
    {{- end }}
  {{- end }}
network:
  {{- with .Values.proxy.url }}
  {{- if contains "@" . }}
  {{- fail "proxy.url would expose credentials in a ConfigMap: put them in proxy.existingSecret" }}
  {{- end }}
  proxy: {{ quote . }}
  {{- end }}
  {{- $simulator := empty (include "carillon.simulated" .) | ternary "" (print $name "-simulator") }}
  no_proxy: {{ append .Values.proxy.noProxy $simulator | compact | toJson }}
  {{- with .Values.trustedProxies }}
  trusted_proxies: {{ toJson . }}
  {{- end }}
{{- if include "carillon.simulated" . }}
environment:
  simulator:
    send_host: {{ $name }}-simulator
    manage_host: {{ $name }}-simulator
    ca_file: /etc/carillon/secrets/simulator-ca.pem
simulator:
  host: 0.0.0.0
  credentials_dir: /etc/carillon/simulator
  control_socket: /run/carillon/control.sock
  followers: {{ int .Values.simulator.phones }}
{{- end }}
{{- end }}

{{/* The TLS settings of a listener. Takes a list of its name and its tls values. */}}
{{- define "carillon.listener" -}}
{{- if (last .).existingSecret -}}
{{ first . }}_certificate_file: /etc/carillon/secrets/{{ first . }}.crt
{{ first . }}_key_file: /etc/carillon/secrets/{{ first . }}.key
{{- else -}}
{{ first . }}_unencrypted_for_everyone: true
{{- end }}
{{- end }}

{{/* A map as a TOML table. Takes a list of its path and the map. Helm's toToml would write integers as floats. */}}
{{- define "carillon.table" -}}
{{- $path := first . }}
{{- $lines := list }}
{{- $tables := "" }}
{{- range $key, $value := last . }}
{{- if kindIs "map" $value }}
{{- $tables = print $tables (include "carillon.table" (list (append $path $key) $value)) }}
{{- else if not (kindIs "invalid" $value) }}
{{- $lines = append $lines (printf "%s = %s\n" $key (toRawJson $value)) }}
{{- end }}
{{- end }}
{{- if and $path (or $lines (gt (len $path) 1)) }}{{ printf "\n[%s]\n" (join "." $path) }}{{ end }}
{{- join "" $lines }}{{ $tables }}
{{- end }}

{{/* The data of the ConfigMap. */}}
{{- define "carillon.files" -}}
{{- $settings := mergeOverwrite (include "carillon.settings" . | fromYaml) (include "carillon.config" . | fromYaml) }}
{{- $toml := print (include "carillon.table" (list list $settings)) "\n" .Values.extraConfig | trim }}
{{- merge (dict "cluster.toml" (print $toml "\n")) .Values.extraFiles | toYaml }}
{{- end }}
