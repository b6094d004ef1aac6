#!/usr/bin/env bash
# Runs a command beside a real single-node Kubernetes, and removes the cluster when the command exits.
#
#     cluster.sh DIRECTORY BINARY COMMAND...
#
# The cluster has its own network, mount, PID and cgroup namespaces, and no route to the outside. BINARY becomes the
# image localhost/carillon:test, and PREVIOUS_CARILLON, if set, the tag previous. DIRECTORY must be empty, and keeps the
# logs. Needs root, cgroup v1 and the tools that Deploy/kubernetes.sh installs.
set -euo pipefail

address=10.200.0.1
services=10.96.0.0/16
pods=10.244.0.0/24
# What the chart and its manual use of the image of Deploy/Dockerfile.
tools=(bash cat curl date find jq ls rm sed sleep stat test)

await() { # COMMAND...
    local deadline=$((SECONDS + 120))
    until "$@" >/dev/null 2>&1; do
        if [ "$SECONDS" -ge "$deadline" ]; then
            echo "timed out after 120 s: $*; logs are in $work" >&2
            return 1
        fi
        sleep 0.3
    done
}

clean_up() {
    local group
    if [ -n "${child:-}" ]; then kill -KILL "$child" 2>/dev/null || true; fi
    for group in "${groups[@]}"; do await find "$group" -depth -type d -delete; done
    rm -rf "${work:?}"/{lib,etcd,images}
}

enter_namespaces() { # ARGUMENT...: the new cgroups are children of the caller's, so its limits still apply
    local name path parent group file
    groups=()
    trap clean_up EXIT
    while IFS=: read -r _ name path; do
        name=${name#name=}
        parent=/sys/fs/cgroup/${name:-unified}$path
        [ -d "$parent" ] || continue
        group=$parent/carillon-kubernetes-$$
        mkdir "$group"
        groups+=("$group")
        if [ "$name" = cpuset ]; then
            for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$group/$file"; done
        fi
    done </proc/self/cgroup
    (
        for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
        exec unshare --net --mount --pid --cgroup --uts --ipc --fork --kill-child --mount-proc \
            catatonit -- "$0" --inside "$@"
    ) &
    child=$!
    local status=0
    wait "$child" || status=$?
    child=
    exit "$status"
}

isolate() {
    local name target setting
    hostname kube
    umount -R /sys
    mount -t sysfs sysfs /sys
    mount -o remount,bind,ro /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    while IFS=: read -r _ name _; do
        target=${name#name=}
        target=/sys/fs/cgroup/${target:-unified}
        mkdir "$target"
        case $name in
        "") mount -t cgroup2 cgroup2 "$target" ;;
        name=*) mount -t cgroup -o "none,$name" cgroup "$target" ;;
        *) mount -t cgroup -o "$name" cgroup "$target" ;;
        esac
    done </proc/self/cgroup
    # The kubelet sets sysctls that no namespace isolates. Make them read-only, and show it the values that it wants.
    mount --bind /proc/sys /proc/sys
    mount --bind /proc/sys/net /proc/sys/net
    mount -o remount,bind,ro /proc/sys
    mkdir sysctl lib log
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        name=${setting%=*}
        echo "${setting#*=}" >"sysctl/${name##*/}"
        mount --bind "sysctl/${name##*/}" "/proc/sys/$name"
    done
    mount --bind lib /var/lib
    mount --bind log /var/log
    mount -t tmpfs tmpfs /run
    mount --make-rshared /
    ip link set lo up
    ip link add node0 type bridge
    ip address add "$address/24" dev node0
    ip link set node0 up
    ip route add "$services" dev node0
}

configure() {
    local token
    openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=kube -days 30 \
        -addext "subjectAltName=IP:$address,IP:10.96.0.1,DNS:kubernetes.default.svc" 2>/dev/null
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >tokens.csv
    cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
users: [{name: test, user: {token: "$token"}}]
clusters: [{name: test, cluster: {server: "https://$address:6443", certificate-authority: tls.crt}}]
END
    chmod 600 kubeconfig tokens.csv
    cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:test"
restrict_oom_score_adj = true
disable_apparmor = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
conf_dir = "$work/cni"
END
    mkdir cni
    cat >cni/pods.conflist <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp", "ipam":
  {"type": "host-local", "subnet": "$pods", "routes": [{"dst": "$services"}, {"dst": "$address/32"}]}}]}
END
    cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: /var/lib/kubelet/volume-plugins
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
END
    # Stale DNS records are part of the test.
    cat >Corefile <<END
.:53 {
    bind $address
    errors
    kubernetes cluster.local {
        kubeconfig "$KUBECONFIG" test
        ttl 30
    }
    cache 30
}
END
}

load_image() { # NAME TAG PROGRAM [ARGUMENT]: an image of the program, the tools and their shared libraries
    local image=images/$1-$2 root=images/$1-$2/files tool
    install -D "$3" "$root/usr/local/bin/$1"
    if [ "$1" = carillon ]; then
        for tool in "${tools[@]}"; do install "$(type -P "$tool")" "$root/usr/local/bin"; done
    fi
    install -D -m 644 /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/ca-certificates.crt"
    { ldd "$root"/usr/local/bin/* 2>/dev/null || true; } | awk '/=> \// { print $3 } $1 ~ /^\// { print $1 }' |
        sort -u | xargs -r cp -L --parents -t "$root"
    tar -C "$root" -cf "$image/layer.tar" .
    cat >"$image/config.json" <<END
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Entrypoint": ["/usr/local/bin/$1"${4:+, \"$4\"}], "Env": ["PATH=/usr/local/bin"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(openssl sha256 -r "$image/layer.tar" | cut -c1-64)"]}}
END
    printf '[{"Config": "config.json", "RepoTags": ["localhost/%s:%s"], "Layers": ["layer.tar"]}]' "$1" "$2" \
        >"$image/manifest.json"
    tar -C "$image" -c manifest.json config.json layer.tar | ctr -n k8s.io images import - >/dev/null
}

start() { # BINARY
    etcd --data-dir etcd >log/etcd.log 2>&1 &
    containerd -c containerd.toml >log/containerd.log 2>&1 &
    kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$address" --bind-address "$address" \
        --tls-cert-file tls.crt --tls-private-key-file tls.key --token-auth-file tokens.csv \
        --authorization-mode RBAC --service-cluster-ip-range "$services" \
        --service-account-issuer https://kubernetes.default.svc --service-account-key-file tls.key \
        --service-account-signing-key-file tls.key --kubelet-preferred-address-types InternalIP \
        --feature-gates PodTopologyLabelsAdmission=true >log/apiserver.log 2>&1 &
    await ctr version
    load_image pause test "$(command -v catatonit)" -P
    load_image carillon test "$1"
    if [ -n "${PREVIOUS_CARILLON:-}" ]; then load_image carillon previous "$PREVIOUS_CARILLON"; fi
    await kubectl get --raw /readyz
    kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --root-ca-file tls.crt \
        --service-account-private-key-file tls.key --flex-volume-plugin-dir /var/lib/kubelet/volume-plugins \
        >log/controller.log 2>&1 &
    kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0 >log/scheduler.log 2>&1 &
    kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip "$address" \
        --node-labels topology.kubernetes.io/zone=zone-a >log/kubelet.log 2>&1 &
    kube-proxy --kubeconfig kubeconfig --proxy-mode iptables --cluster-cidr "$pods" --oom-score-adj 0 \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 \
        >log/proxy.log 2>&1 &
    coredns -conf Corefile >log/dns.log 2>&1 &
    await kubectl wait --for condition=Ready node/kube --timeout 0
    await kubectl get serviceaccount default
    kubectl label namespace default pod-security.kubernetes.io/enforce=restricted >/dev/null
}

if [ "$1" != --inside ]; then
    work=$(realpath "$1")
    enter_namespaces "$work" "$(realpath "$2")" "${@:3}"
fi
work=$2
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY "${!HELM_@}"
pushd "$work" >/dev/null
isolate
configure
start "$3"
popd >/dev/null
echo "Kubernetes is ready after $SECONDS s"
"${@:4}"
