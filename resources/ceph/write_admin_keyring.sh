# shellcheck shell=sh
# Write the keyring $2. An existing file is kept as a numbered backup. Follows new_keyring.sh, which explains $1.
set -e
work=$(mktemp -d "$2.XXXXXX")
trap 'rm -rf "$work"' EXIT
new_keyring "$work/keyring" "$1" client.admin --cap mon 'allow *' --cap mgr 'allow *' --cap osd 'allow *' --cap mds 'allow *'
[ ! -e "$2" ] || cp -p --force --backup=numbered "$2" "$2"
replace_file --mode 600 --backup none --link replace "$2" cat "$work/keyring"
