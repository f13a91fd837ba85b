# Print the sizes of the thin pool $1, which is GROUP/POOL, and of its group's physical volumes, and all sector sizes, in bytes.
# shellcheck shell=sh
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
report() { lvm "$@" --noheadings --nosuffix --units b; }
pool=$(report lvs -o lv_size,lv_metadata_size,vg_free,vg_extent_size "$1") || exit
disks=$(report pvs -o pv_name,dev_size,pv_size,pe_start -S "vg_name=${1%/*}") || exit
echo "@pool $pool"
echo "$disks" | sed 's/^/@disk /'
lsblk -nrp -o NAME,LOG-SEC | sed 's/^/@sector-size /'
echo @end
