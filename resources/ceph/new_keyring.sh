# shellcheck shell=sh
# Defines new_keyring, whose arguments are a file, "generate" or "receive", a name, and options for its capabilities.
# Only the installed Ceph knows which type of key it accepts. A keyring from standard input must be complete.
new_keyring() (
  umask 077
  file=$1 origin=$2 entity=$3
  shift 3
  if [ "$origin" = generate ]; then ceph-authtool --create-keyring "$file" --gen-key --name "$entity"; else cat >"$file"; fi &&
    ceph-authtool "$file" --print-key --name "$entity" >/dev/null &&
    ceph-authtool "$file" --name "$entity" "$@"
)
