# shellcheck shell=sh
# Print what the node's NFS servers serve.
# Arguments: the configuration file, seconds for each query, the event script, the code of configured_exports.py.
PATH=$PATH:/usr/sbin
seconds=$2
ganesha() { busctl --timeout="$seconds" --json=short call org.ganesha.nfsd "$@"; }
# systemd would load an unused unit for each query, and log its complaints about Debian's unit files every time.
is_unit_loaded() { systemctl list-units --all --no-legend nfs-ganesha.service | grep -q .; }
if [ "$(cat /proc/fs/nfsd/threads 2>/dev/null || echo 0)" != 0 ]; then
    echo @kernel_server
    sed 's/^/@kernel_export /' /var/lib/nfs/etab
fi
if [ -f "$1" ]; then
    echo "@config $(base64 -w 0 "$1")"
    [ -x "$3" ] || echo @event_script_disabled
    if [ -d /etc/nascluster-volumes ]; then
        ls /etc/systemd/system/nascluster-nfs@.service /usr/lib/*/ganesha/libfsalvfs.so >/dev/null 2>&1 || echo @no_volume_server
        find /run/nascluster-exports/*/status.json -newermt '-30 seconds' -exec sed 's/^/@volume /' {} + 2>/dev/null
    fi
    cat /run/ganesha/exports/faults 2>/dev/null
    grep -EicsH '^performance.(write-behind|quick-read)=(off|disable|false|no|0)$' /var/lib/glusterd/vols/*/info |
        awk -F / '$NF != "info:2" { print "@caching_volume", $(NF - 1) }'
fi
if command -v ganesha.nfsd >/dev/null; then
    process=
    if [ -f "$1" ] || is_unit_loaded; then
        systemctl show -p UnitFileState -p ActiveState -p NRestarts nfs-ganesha | sed 's/^/@/; s/=/ /'
        process=$([ -f "$1" ] || systemctl show --value -p MainPID nfs-ganesha)
    fi
    [ -f "$1" ] || ! grep -Eiqs '^\s*(EXPORT\b|%include|%dir|%url)' /etc/ganesha/ganesha.conf || echo @foreign_config
    [ "${process:-0}" = 0 ] || python3 -ISc "$4" "$(tr '\0' '\n' <"/proc/$process/cmdline")"
    if served=$(ganesha /org/ganesha/nfsd/ExportMgr org.ganesha.nfsd.exportmgr ShowExports); then
        printf '@served %s\n' "$served"
        ganesha /org/ganesha/nfsd/admin org.ganesha.nfsd.admin get_grace | grep -q '"data":.true' && echo @grace
        timeout "$seconds" rpcinfo -a 127.0.0.1.8.1 -T tcp nfs >/dev/null && echo @responds
        timeout "$seconds" rpcinfo -T tcp 127.0.0.1 mountd 3 >/dev/null 2>&1 || echo @no_mount_service
    fi
fi
ss -Htan 'sport >= :2049 and sport <= :2069' | awk '$1 == "ESTAB" { print "@client", $5 } $1 == "LISTEN" { print "@listener", $4 }'
echo @end
