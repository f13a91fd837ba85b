# Print the machine's cluster, and then its names in it.
# A renamed node keeps its first name in the marker, and has both on one line of /etc/hosts.
# Arguments: the marker, the hosts file, the host name.
print_owner() {
  [ -f "$1" ] || return 0
  sed 's/^/@owner /' "$1"
  awk -v first="$(tail -n 1 "$1")" -v current="${3%%.*}" '
    { sub(/#.*/, ""); gsub(/\t/, " "); line = $0 " " }
    $1 !~ /^(127\.|::1$)/ && index(line, " " first " ") && index(line, " " current " ") { print "@owner", current }
  ' "$2"
}
