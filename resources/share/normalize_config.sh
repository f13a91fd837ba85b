# shellcheck shell=sh
# Print the smb.conf on standard input with Samba's own spelling, without what would come from this machine.
set -e
file=$(mktemp)
trap 'rm -f "$file"' EXIT
sed -E '/^\s*(include|config ?(file|backend)|registry ?shares|clustering)\s*=/Id' >"$file"
testparm --suppress-prompt --skip-logic-checks "$file"
