# Tests TCP connections to bricks on other nodes.
# Arguments: glusterd's port, then the host and port of each brick.
# Prints "all open", or else "open HOST PORT" or "blocked HOST PORT" for each port about which it can tell.
glusterd_port=$1
shift

# Arguments: a timeout, then hosts and ports. One process tries them all.
can_connect() {
  seconds=$1
  shift
  timeout "$seconds" bash -c 'while [ $# -gt 0 ]; do : 3<>"/dev/tcp/$1/$2" || exit; shift 2; done' bash "$@" 2>/dev/null
}

# A host whose glusterd cannot be reached either is down or cut off, which says nothing about the port.
test_port() {
  for pause in 0 1; do
    sleep $pause
    if can_connect 2 "$1" "$2"; then
      echo "open $1 $2"
      return
    fi
    can_connect 2 "$1" "$glusterd_port" || return
  done
  echo "blocked $1 $2"
}

if can_connect 1 "$@"; then
  echo "all open"
  exit
fi
while [ $# -gt 0 ]; do
  test_port "$1" "$2" &
  shift 2
done
wait
