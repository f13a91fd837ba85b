#!/bin/sh
# List what a fault can be applied to on this node, one item per line. Arguments: patterns of paths.
ps -eo pid=,ppid=,etimes=,unit:80=,comm= | sed 's/^/process /'
ss -Hltunp | sed 's/^/socket /'
sed 's/^/mount /' /proc/mounts
for pattern in "$@"; do
    # shellcheck disable=SC2086 # a pattern
    find $pattern -maxdepth 0 \( -type d -o -type f -size +0 \) -printf 'path %y %p\n' 2>/dev/null
done
command -v iptables >/dev/null && echo "program iptables"
exit 0
