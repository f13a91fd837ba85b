# Succeed if the running chain of an "insert rule" line has a rule with the same comment.
is_loaded() {
  nft "list chain $(echo "$1" | cut -d' ' -f3-5)" | grep -qF "comment ${1##* comment }"
}
