# shellcheck shell=sh
# Allocate a group ID for each of these SIDs that has none, and forget this node's failed lookups.
set -e
mappings=$(net idmap dump)
for sid; do
  if ! echo "$mappings" | grep " $sid\$"; then
    allocated=$(wbinfo --allocate-gid)
    echo "GID ${allocated##* } $sid" | net idmap restore
  fi
  net cache del "IDMAP/SID2XID/$sid" 2>/dev/null || true
done
