# shellcheck shell=sh
# Copies the Samba users and registry shares of backup $1 into CTDB's databases. Those that are there already are kept.
set -e
cd "$1"
pdbedit -L >present
awk -F: 'FILENAME == "present" { present[$1]; next } !($1 in present) && $2 != 4294967295' present users >missing
[ ! -s missing ] || pdbedit --import="smbpasswd:$1/missing"
sed -n 's/^\[\(.*\)\]$/\1/p' registry | while IFS= read -r section; do
  net conf showshare -- "$section" >/dev/null 2>&1 || net conf import -- "$1/registry" "$section"
done
