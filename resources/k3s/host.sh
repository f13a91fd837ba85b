# Print how K3s is set up on this node. Arguments: its data directory and its configuration file.
# The settings may contain a token.
encode() { base64 | tr -d '\n'; }
# INSTALL_K3S_NAME and some Ansible roles give the unit another name.
for path in k3s k3s-agent /etc/systemd/system/k3s-*.service; do
    unit=$(basename "$path" .service)
    [ "$unit" != 'k3s-*' ] || continue
    text=$(systemctl cat "$unit.service" 2>/dev/null) || continue
    echo "@unit $unit $(systemctl is-active "$unit") $(printf '%s\n' "$text" | encode)"
    systemctl show --value -p EnvironmentFiles "$unit.service" | while read -r entry; do
        file=${entry% (*}
        [ ! -f "$file" ] || echo "@environment:$unit $(encode <"$file")"
    done
done
for file in "$2" "$2".d/*.y*ml; do
    [ ! -f "$file" ] || echo "@config $(encode <"$file")"
done
# Only those that every release renews: files that an older one has left behind expire without harm.
for name in server/tls/server-ca server/tls/client-ca server/tls/serving-kube-apiserver server/tls/client-admin \
    server/tls/client-kube-apiserver agent/client-kubelet agent/serving-kubelet; do
    [ ! -f "$1/$name.crt" ] || echo "@certificate $name $(sed '/^-----END/q' "$1/$name.crt" | encode)"
done
[ ! -d "$1/server/db/etcd/member" ] || echo "@etcd"
[ ! -f "$1/server/db/state.db" ] || echo "@sqlite"
# containerd creates this folder for the first pod, and keeps it.
echo "@first-pod $(stat -c %W "$1/agent/containerd/io.containerd.grpc.v1.cri/sandboxes" 2>/dev/null)"
echo "@hostname $(uname -n)"
echo @end
