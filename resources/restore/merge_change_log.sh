# shellcheck shell=sh
# Add the entries of a backup's change log to this node's, if the backup has one.
# Arguments: the backup runner, the job, the backup's ID, and the command that merges a database.
set -e
runner=$1 job=$2 backup=$3
shift 3
folder=$(mktemp -d -p /var/tmp)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM PIPE
"$runner" restic "$job" restore "$backup" --quiet --no-lock "--target=$folder" --include=/configuration/changes.db
[ ! -f "$folder/configuration/changes.db" ] || "$@" "$folder/configuration/changes.db"
