# shellcheck shell=sh
# Print how NUT is configured, without passwords, and what each monitored UPS reports. $1 marks the application's files,
# and $2 is its shutdown script.
PATH=$PATH:/usr/sbin:/sbin
cd /etc/nut 2>/dev/null || cd /etc/ups 2>/dev/null || { echo @end; exit; }
for file in upsmon.conf ups.conf upsd.conf upsd.users; do
  if grep -qsxF -- "$1" "$file"; then
    echo "@managed $file"
  elif grep -qsE '^[[:space:]]*(MONITOR|LISTEN|\[)' "$file"; then
    echo "@foreign $PWD/$file"
  fi
done
awk '/^wait_until [0-9]+$/ { end = $2 } END { if (end) print "@stages", end }' "$2" 2>/dev/null
! grep -qsx upsmon /proc/[0-9]*/comm || echo @monitoring
ip -o address | awk '{ sub("/.*", "", $4); print "@address", $4 }'
awk '$1 == "MONITOR" && $3 > 0 { gsub(/"/, "", $2); print $2 }' upsmon.conf 2>/dev/null | while read -r ups; do
  echo "@ups $ups"
  values=$(timeout 4 upsc "$ups" 2>&1) && timeout 4 upsc -c "$ups" 2>/dev/null | sed 's/^/@client /'
  printf '%s\n' "$values" | ups=$ups awk '/^(Error|ups\.(status|load|model|alarm|test\.result)|battery\.(charge|runtime)(\.low)?):/ { print "@value", ENVIRON["ups"], $0 }'
done
echo @end
