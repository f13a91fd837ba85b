# Print the processes whose name matches $1, the listening ports and the addresses. The caller replaces OWN_INTERFACES.
# The script starts five short-lived processes regardless of the number of daemons. It never reads a command line, which
# could block on a hung process or contain a secret. The kernel lists listening sockets first, so sed stops at the first
# established connection. A process is "New" for 1000 clock ticks, which are ten seconds. Follows missing_mounts.sh.

PATH=$PATH:/usr/sbin:/sbin; LC_ALL=C; export PATH LC_ALL
[ -r /proc/1/comm ] || { echo @hidden; exit 0; }
files="/proc/1/status /proc/1/cgroup"
read_start() { read -r stat 2>/dev/null <"$1" && set -- ${stat##*) } && start=${20}; }
read_start /proc/$$/stat; now=$start
for file in $(grep -lsxE -e "$1" /proc/[0-9]*/comm); do
    files="$files ${file%comm}status ${file%comm}cgroup"
    read_start "${file%comm}stat" && [ $((now - start)) -lt 1000 ] && echo "${file%comm}status:New: yes"
done
grep -sE '^(Name|State|PPid|NSpid|[0-9]+):' $files
for table in /proc/net/tcp /proc/net/tcp6; do
    sed -n -e 1d -e '/ 0A /!q' -e 's/^ *[0-9]*: [0-9A-F]*:\([0-9A-F]*\) .*/@port \1/p' "$table" 2>/dev/null
done
OWN_INTERFACES 2>/dev/null
read -r former 2>/dev/null </var/lib/nascluster/rebuild-unfinished && echo "@rebuilt-from $former"
read -r revision 2>/dev/null </var/lib/nascluster/node-list && echo "@node-list $revision"
is_unconfigured() {
    for file in /var/lib/glusterd/peers/* /var/lib/nascluster/cluster /etc/nascluster /etc/etcd/* /etc/ceph/ceph.conf; do
        [ ! -e "$file" ] || return 1
    done
    for folder in /var/lib/glusterd /var/lib/glusterd/peers /var/lib/nascluster /etc/etcd; do
        [ ! -e $folder ] || [ -r $folder ] || return 1
    done
    [ ! -e /etc/default/etcd ] ||
        while read -r line; do case $line in ETCD_*) return 1 ;; esac; done 2>/dev/null </etc/default/etcd
}
! is_unconfigured || echo @unconfigured
set -- /var/lib/glusterd/peers/*
[ ! -r /var/lib/glusterd/peers ] || [ -e "$1" ] || echo @no-peers
for file in /var/lib/nascluster/shutdown/*; do [ ! -e "$file" ] || echo @shutdown; done
[ ! -d /var/lib/ceph ] && [ ! -d /var/lib/glusterd ] || echo @storage
[ ! -d /etc/nut ] && [ ! -d /etc/ups ] || echo @nut
missing_mounts
echo @end
