# Prints one line per brick: the number of index entries, followed by marks. For a replica, a mark names a brick that it
# blames and why ("client-2:data:names"). For a fragment, it gives the version ("GFID=VERSION"). Entries are sorted so
# that all bricks inspect the same ones. File names under .glusterfs are GFIDs and contain no spaces.
# GlusterFS reads a missing version as zero, and a heal does not write a zero. So a fragment that has only the dirty
# attribute, which getfattr prints first, gets that version.
# MAX_INSPECTED_ENTRIES is replaced before the script is sent.
# shellcheck disable=SC2010
for brick do
  index=$brick/.glusterfs/indices/xattrop
  entries=$({ ls -f "$index" 2>/dev/null || echo /; } |  # a disk that fails has no empty list
    awk '!/^(xattrop-|[.])/ { n++ } $0 == "/" { failed = 1 } END { print failed ? "-" : n + 0 }'); marks=
  if [ "$entries" != 0 ] && [ "$entries" != - ]; then
    marks=$(ls -f "$index" | grep -v -e '^xattrop-' -e '^[.]' | LC_ALL=C sort | head -n MAX_INSPECTED_ENTRIES |
      sed 's|^\(..\)\(..\)|\1/\2/&|' |
      (cd "$brick/.glusterfs" &&
        xargs getfattr -d -m '^trusted[.](afr[.].*-client-|ec[.](dirty|version))' -e hex 2>/dev/null) |
      sed -n -e '/^# file: /{s|.*/||;h;d}' \
        -e '/^trusted[.]ec[.]dirty/{N;/version/!s/=.*/=0x00000000000000000000000000000000/}' \
        -e '/^trusted[.]ec/{s/.*=0x//;H;x;s/\n/=/p;d}' \
        -e 's/^trusted[.]afr[.].*-\(client-[0-9]*\)=0x\(.\{16\}\)\(.*\)/\1:\2:\3/' -e 's/:0*:/::/' -e 's/:0*$/:/' \
        -e 's/:[0-9a-f]\{16\}:/:data:/' -e 's/:[0-9a-f]\{8\}$/:names/' -e '/::$/!{/:/p}' | sort -u)
  fi
  echo "$entries" $marks
done
exit 0
