# Print this node's public host keys, and the node list $1 unless somebody other than root could have written it.
for file in /etc/ssh/ssh_host_*_key.pub; do
    [ ! -f "$file" ] || awk '{ print "@host_key", $1, $2 }' "$file" || exit
done
if [ -f "$1" ] && [ -z "$(find "$1" "${1%/*}/" -maxdepth 0 \( ! -user root -o -perm /022 \))" ]; then
    head -c 1000000 "$1" | awk '{ print "@line", $0 }' || exit
fi
echo @end
