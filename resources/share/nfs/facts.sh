# shellcheck shell=sh
# Report what the setup needs to know. The arguments are those of print_programs, from machine/programs.sh.
. /etc/os-release
echo "@codename $VERSION_CODENAME"
print_programs "$@"
ss -Hltnp 'sport = :2049' | grep -qv ganesha.nfsd && echo @port_in_use
systemctl -q is-enabled nfs-server && echo @port_in_use
echo @end
