# shellcheck shell=sh
# Defines set_section, which makes its arguments the lines of a marked section at the end of smb.conf, or removes that.
mark="domain membership, set up by NAS Cluster GUI"
with_section() {
  awk -v mark="$mark" '$0 == "# BEGIN " mark { skip = 1 } !skip; $0 == "# END " mark { skip = 0 }
    END { if (skip) print FILENAME " lacks the line: # END " mark >"/dev/stderr"; exit skip }' /etc/samba/smb.conf || return
  [ $# -gt 0 ] || return 0
  printf "# BEGIN %s\n[global]\n" "$mark" && printf "   %s\n" "$@" && echo "# END $mark"
}
set_section() { replace_file /etc/samba/smb.conf with_section "$@"; }
