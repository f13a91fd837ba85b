# Print the SMART data of all disks, for nascluster_node/smart.py. Follows sections.sh.
# `-n standby` avoids waking a sleeping disk. Disks behind a RAID controller are found with `smartctl --scan`.
if ! have smartctl; then s not-installed; s end; exit 0; fi
ask() {
  limit=10
  { timeout -k 1 $limit smartctl --json=c -n standby -i -H -A -l error -l selftest "$@" </dev/null 2>&1 & } |
    timeout $((limit + 2)) cat
}
s known; cat /var/lib/nascluster-smartd/disks/*.json 2>/dev/null
s retired; ls /var/lib/nascluster-smartd/retired 2>/dev/null
devices=$(guard 8 sh -c 'lsblk -d -n -p -r -o NAME,TYPE,TRAN,SERIAL && echo @told')
s block-devices; printf '%s\n' "$devices"
for disk in $(printf '%s\n' "$devices" | awk '$2 == "disk" { print $1 }'); do
  case ${disk#/dev/} in
    loop*|ram*|zram*|nbd*|rbd*|drbd*|sr*|fd*|md*|dm-*|zd*) ;;
    nvme*) s "smart $disk"; ask -d nvme,0xffffffff "$disk" ;; # Many models have no self-test log per namespace.
    *) s "smart $disk"; ask "$disk" ;;
  esac
done
scan=$(guard 8 sh -c 'smartctl --scan && echo @told')
s scan; printf '%s\n' "$scan"
printf '%s\n' "$scan" | while read -r name _d type _rest; do
  case $type in *,*) s "smart $name -d $type"; ask -d "$type" "$name" ;; esac
done
s end
