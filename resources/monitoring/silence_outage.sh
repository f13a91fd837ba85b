# Keep this node's Alertmanager from reporting a planned outage. Arguments: the mark in the silence's comment, and then
#   add SECONDS REASON MATCHER...   replace the silence with this mark
#   end SECONDS                     let the silences whose mark starts like this one end soon
# The times come from the node's own clock. A failure is only printed, since the outage has to go on.
mark=$1 verb=$2 end=$(date -u -d "+$3 seconds" +%Y-%m-%dT%H:%M:%SZ)
shift 3
unit=prometheus-alertmanager.service
silence() { amtool --alertmanager.url=http://localhost:9093 --timeout=10s silence "$@" </dev/null; }
give_up() {
    echo "Alertmanager's silences were not changed."
    exit 0
}

# Just after a boot, it may still be waiting to start.
deadline=$(($(date +%s) + 60))
until listed=$(silence query 2>/dev/null); do
    systemctl -q is-active $unit || systemctl list-jobs --no-legend $unit | grep -q . || give_up
    [ "$(date +%s)" -lt "$deadline" ] || give_up
    sleep 1
done
earlier=$(printf '%s\n' "$listed" | grep -F -- "$mark" | cut -d' ' -f1)

if [ "$verb" = add ]; then
    reason=$1
    shift
    silence add --author=nasclustergui --comment="$reason $mark" --end="$end" "$@" || give_up
    for id in $earlier; do silence expire "$id"; done
else
    for id in $earlier; do silence update --end="$end" "$id"; done
fi
exit 0
