# shellcheck shell=sh
# Comments out Debian's [homes] section in the file $2, unless somebody has changed it. With $1 = restore, undoes that.
set -e
without_homes() {
  awk '
    function flush(  n) {
      for (n = 1; n <= count; n++) print (is_stock && is_active[n] ? "#stock-homes# " : "") lines[n]
      count = 0
    }
    {
      text = tolower($0)
      gsub(/[ \t\r]/, "", text)
    }
    text ~ /^\[/ {
      flush()
      is_stock = text == "[homes]"
    }
    {
      lines[++count] = $0
      is_active[count] = text !~ /^([#;]|$)/
    }
    is_active[count] && text !~ /^(\[homes\]|comment=homedirectories|browseable=no|readonly=yes|validusers=%s)$/ {
      if (text !~ /^(create|directory)mask=0700$/) is_stock = 0
    }
    END { flush() }
  ' "$1"
}
case $1 in
  restore) replace_file --backup none "$2" sed 's/^#stock-homes# //' "$2" ;;
  check) without_homes "$2" | cmp -s - "$2" ;;
  *) without_homes "$2" | cmp -s - "$2" || replace_file --backup none "$2" without_homes "$2" ;;
esac
