# shellcheck shell=sh
# Set options of a GlusterFS mount in /etc/fstab. Arguments: the mount point, and NAME=VALUE pairs separated by commas.
# Before GlusterFS 11, mount.glusterfs passes on only one xlator-option, so a different one is not replaced.
set -e
# shellcheck disable=SC2016 # These are the variables of awk.
replace_file --backup .before-remount /etc/fstab awk -v path="$1" -v wanted="$2" '
  { target = $2; gsub(/\\040/, " ", target); sub(/\/+$/, "", target) }
  $1 !~ /^#/ && $3 == "glusterfs" && target == path {
    found = 1
    kept = ""
    count = split($4, options, ",")
    for (i = 1; i <= count; i++) {
      name = options[i]
      sub(/=[^=]*$/, "", name)
      if (index("," wanted, "," name "=")) continue
      if (name ~ /^xlator-option=/) fault = "Remove " options[i] " from /etc/fstab first."
      kept = kept options[i] ","
    }
    $4 = kept wanted
  }
  { print }
  END {
    if (!found) fault = "/etc/fstab has no entry for " path "."
    if (fault) { print fault > "/dev/stderr"; exit 1 }
  }' /etc/fstab
systemctl daemon-reload
