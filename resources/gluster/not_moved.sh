# Print the lines about files and directories that the last rebalance or removal of volume $1 left behind: up to $2
# about failures, and then up to $2 others, so that many skipped files cannot hide a failure.
# shellcheck shell=sh
export LC_ALL=C
log="/var/log/glusterfs/$1-rebalance.log"
[ -r "$log" ] || exit 0
begun=$(grep -naF "Started running" "$log" | tail -n 1 | cut -d: -f1)
last_run() { tail -n "+${begun:-1}" "$log"; }
failed='migrate-data failed for|\] E .*Migrate file failed|fix layout on|renamed or removed'
failed="$failed|(lookup|Setxattr|Settle hash) failed for|gf_defrag_process_dir failed for"
skipped='migrate-data skipped for|File migration skipped for|Migrat(e|ion) (file )?(failed|skipped)'
skipped="$skipped|data movement of file"
last_run | grep -aE "$failed" | head -n "$2"
last_run | grep -aE "$skipped" | grep -avE "$failed" | head -n "$2"
