# Print one line per container: its ID, the uptime of the node, CPU seconds, and MiB of memory without the inactive
# page cache. Works with cgroup v1 and v2, and with any cgroup parent.
cd "${1:-/sys/fs/cgroup}" || exit
now=$(cut -d' ' -f1 /proc/uptime)
if [ -d memory ]; then set -- cpuacct/ memory/; else set -- .; fi
find "$@" -regextype posix-egrep \
  -regex '.*[0-9a-f]{64}[^/]*/(cpuacct\.usage|cpu\.stat|memory\.(current|usage_in_bytes|stat))' \
  -exec grep -HsE '^([0-9]+|usage_usec .*|(total_)?inactive_file .*)$' {} + |
  awk -F'[/:]' -v now="$now" '
    { id = $(NF - 2); sub(/.*-/, "", id); sub(/[.].*/, "", id); n = split($NF, said, " "); number = said[n] + 0 }
    $(NF - 1) == "cpuacct.usage" { spent[id] = number / 1e9 }
    said[1] == "usage_usec" { spent[id] = number / 1e6 }
    $(NF - 1) ~ /current|in_bytes/ { memory[id] = number }
    said[1] ~ /inactive_file/ && number > files[id] { files[id] = number }
    END { for (id in spent) printf "%s %s %.2f %.0f\n", id, now, spent[id], (memory[id] - files[id]) / 1048576 }'
