# Load rules, and save them in the file $2, which the configuration $1 includes. Files are replaced atomically.
set -e
config=$(readlink -f "$1") file=$2
shift 2
trap 'rm -f "$file.nascluster-new" "$config.nascluster-new"' EXIT
replace() {
  sync "$1.nascluster-new"
  mv "$1.nascluster-new" "$1"
}
{ [ ! -e "$file" ] || cat "$file"; printf '%s\n' "$@"; } | awk '!seen[$0]++' > "$file.nascluster-new"
printf 'flush ruleset\ninclude "%s"\n\ninclude "%s"\n' "$config" "$file.nascluster-new" | nft --check --file -
replace "$file"
if ! grep -qxF "include \"$file\"" "$config"; then
  cp -a "$config" "$config.nascluster-new"
  printf '\ninclude "%s"\n' "$file" >> "$config.nascluster-new"
  replace "$config"
fi
for rule; do is_loaded "$rule" || nft "$rule"; done
