# shellcheck shell=sh
# Print what the node's NFS servers serve. Arguments: the configuration file, and seconds for each query.
PATH=$PATH:/usr/sbin
seconds=$2
ganesha() { busctl --timeout="$seconds" --json=short call org.ganesha.nfsd "$@"; }
if [ "$(cat /proc/fs/nfsd/threads 2>/dev/null || echo 0)" != 0 ]; then
    echo @kernel_server
    sed 's/^/@kernel_export /' /var/lib/nfs/etab
fi
[ ! -f "$1" ] || echo "@config $(base64 -w 0 "$1")"
if command -v ganesha.nfsd >/dev/null; then
    systemctl show -p UnitFileState -p NRestarts nfs-ganesha | sed 's/^/@/; s/=/ /'
    [ -f "$1" ] || ! grep -Eiqs '^\s*(EXPORT\b|%include|%dir|%url)' /etc/ganesha/ganesha.conf || echo @foreign_config
    if served=$(ganesha /org/ganesha/nfsd/ExportMgr org.ganesha.nfsd.exportmgr ShowExports); then
        printf '@served %s\n' "$served"
        ganesha /org/ganesha/nfsd/admin org.ganesha.nfsd.admin get_grace | grep -q '"data":.true' && echo @grace
        timeout "$seconds" rpcinfo -a 127.0.0.1.8.1 -T tcp nfs >/dev/null && echo @responds
    fi
fi
ss -Htn state established 'sport = :2049' | awk '{ print "@client", $4 }'
echo @end
