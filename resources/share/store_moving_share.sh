# shellcheck shell=sh
# Precedes import_share.sh while a share moves. Arguments: the stage that the move must be in, or ""; then those of that script.
# Once the share has switched, going back to its earlier parameters would hide the newer files.
stage=$(net conf showshare -- "$2") || exit
stage=$(printf '%s\n' "$stage" | sed -n 's/^\tnascluster:move = //p')
[ "$stage" = "$1" ] || { echo "The move of $2 is at the stage '$stage', not '$1'." >&2; exit 1; }
shift
