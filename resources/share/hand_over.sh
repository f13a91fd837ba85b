# shellcheck shell=sh
# Give CTDB's leadership, its cluster lock and the floating addresses to other nodes. CTDB forgets this when it stops.
# If a leader just stops, clients wait until the others miss it. One that resigns keeps serving during that time.
number=$(ctdb pnn) || exit 0
ctdb nodestatus all | grep -q '^pnn:.* OK$' || exit 0 # The line of this node ends with "(THIS NODE)".

has_other_leader() {
  ctdb status | awk -F: -v own="$number" '
    /^Recovery mode:NORMAL/ { is_normal = 1 }
    /^Leader:[0-9]+$/ && $2 != own { is_other = 1 }
    END { exit !(is_normal && is_other) }'
}

# Before Samba 4.16, there is no such command, and the election starts at once.
if [ "$(ctdb leader)" = "$number" ] && ctdb setleaderrole off; then
  for _attempt in $(seq 60); do
    has_other_leader && break
    sleep 0.5
  done
  # The recovery that this node's departure needs cannot start sooner after that of the election.
  sleep "$(ctdb getvar RerecoveryTimeout | tr -dc 0-9)"
fi
ctdb disable
