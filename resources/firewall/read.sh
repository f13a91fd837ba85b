# Describe the firewall in tagged lines. $1 is the file with the application's nftables rules.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
if systemctl -q is-active firewalld; then
  echo "@firewalld $(firewall-cmd --get-default-zone)"
  firewall-cmd --list-all-zones | sed 's/^/@runtime /'
  firewall-cmd --permanent --list-all-zones | sed 's/^/@permanent /'
fi
if ufw status 2>/dev/null | grep -qx 'Status: active'; then
  echo @ufw
  ufw show added | sed -n 's/^ufw /@added &/p'
fi
# Rules that only ban certain sources don't count.
check_iptables() {
  "$1" -S INPUT 2>/dev/null | grep -v '^-A INPUT -s ' | grep -qE 'DROP|REJECT' && echo @iptables
}
grep -qsx filter /proc/net/ip_tables_names && check_iptables iptables-legacy
if command -v nft >/dev/null; then
  printf '@ruleset %s\n' "$(nft --json --terse list ruleset)"
  config=$(systemctl show -p ExecStart nftables | sed -n 's/.* -f \(\/[^ ]*\) .*/\1/p' | tail -n 1)
  if [ -f "$config" ] && systemctl -q is-enabled nftables; then
    echo "@config $config"
    grep -qE '^[^#]*hook input[^#]*policy drop' "$config" && echo @filters_at_boot
    grep -qxF "include \"$1\"" "$config" && sed -n 's/^insert /@saved &/p' "$1"
    # A dry run of the boot shows whether the configuration defines a chain, in whichever included file.
    nft list chains | awk '$1 == "table" { table = $2 " " $3 } $1 == "chain" { chain = $2 } / hook input / { print table, chain }' |
      while read -r chain; do
        printf 'flush ruleset\ninclude "%s"\n\ninsert rule %s accept\n' "$config" "$chain" |
          nft --check --file - >/dev/null 2>&1 && echo "@boot_chain $chain"
      done
  fi
else
  check_iptables iptables
fi
echo @end
