# Prints lines of JSON: the summary of each brick's report and replaced copies, each error, each directory that
# a client cannot open, and each heal index.
# The arguments are pairs of a brick's path and the name of its records.
records=/var/lib/nascluster/verify
for file in "$records"/*.report "$records"/*.error "$records"/*.replaced; do
    [ -e "$file" ] || continue
    IFS= read -r line <"$file" || [ ! -s "$file" ] || exit
    printf '%s\n' "$line"
done
cat /run/nascluster-verify-watch/hidden-directories 2>/dev/null || true
watch=missing
[ ! -e /etc/systemd/system/nascluster-verify-watch.service ] || watch=stopped
[ ! -d /run/nascluster-verify-watch ] || watch=running
while [ $# -ge 2 ]; do
    indices=$1/.glusterfs/indices
    stamp=
    covered=
    # One run prints the stamp if the index was ever used, and "pending" if it has an entry.
    found=$(timeout 5 find "$indices/xattrop" -maxdepth 1 \( -name xattrop -newer "$indices" -printf '%T@ ' \) \
        -o \( ! -name 'xattrop*' -printf pending -quit \) 2>/dev/null)
    case $found in [0-9]*) stamp=${found%%0 *} ;; esac
    case $found in *pending) pending=true ;; *) pending=false ;; esac
    [ ! -s "$records/$2.compared" ] || read -r covered <"$records/$2.compared"
    [ "$stamp" = "$covered" ] || [ -z "$stamp" ] && is_covered=true || is_covered=false
    printf '{"heal_index":"%s","stamp":"%s","is_covered":%s,"has_pending_heals":%s,"watch":"%s"}\n' \
        "$2" "$stamp" "$is_covered" "$pending" "$watch"
    shift 2
done
