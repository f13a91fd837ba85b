# Test the network path to each ADDRESS SIZE pair of the arguments. Changes nothing.
# A minimal system has no ping. Like traceroute, this sends a UDP datagram to an unused port and waits for the refusal.
export LC_ALL=C

is_answered() {
  timeout 2 bash -c 'exec 3<>"/dev/udp/$0/33434" && dd if=/dev/zero bs="$1" count=1 >&3 && head -c 1 <&3' "$1" "$2" 2>&1 |
    grep -q refused
}

path_status() {
  if is_answered "$1" "$2"; then
    echo full-size
  elif is_answered "$1" 1; then
    sleep 1  # refusals are limited to one per second
    is_answered "$1" "$2" && echo full-size || echo small-only
  elif ! ip route get "$1" >/dev/null 2>&1; then
    echo absent
  else
    case $(ip neighbour show "$1") in
      *FAILED* | *INCOMPLETE*) echo absent ;;
      *REACHABLE*) echo filtered ;;
      *) echo unknown ;;
    esac
  fi
}

while [ $# -gt 1 ]; do
  echo "@path $1 $(path_status "$1" "$2")" &
  shift 2
done
wait
echo "@end"
