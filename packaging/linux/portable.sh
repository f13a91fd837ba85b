#!/bin/sh
# NAS Cluster GUI @VERSION@ in one file, for Linux on @MACHINE@ with a desktop. Needs no installation and no Python.
#   ./FILE [ARG…]               run it; it unpacks itself once, below ~/.cache
#   ./FILE --install [FOLDER]   install it with a menu entry: below ~/.local, as root below /usr/local
#   ./FILE --uninstall [FOLDER] remove the installation and the cache; settings and clusters are kept
set -eu
archive_at=@LINE@
id=@ID@
cache=${XDG_CACHE_HOME:-$HOME/.cache}/nasclustergui/portable
menu=share/applications/org.nasclustergui.NasClusterGui.desktop
file_type=share/mime/packages/org.nasclustergui.NasClusterGui.xml

log() { printf '%s\n' "$*" >&2; }

unpack() { # into an existing directory; gzip's checksum detects a truncated file
    tail -n "+$archive_at" "$0" | tar -xz -C "$1" --strip-components=2 || {
        log "$0 cannot be unpacked into $1. Is the disk full, or the file incomplete?"
        exit 1
    }
}

update_file_types() { # a system without these tools has no desktop that would read their caches
    update-mime-database "$1/share/mime" 2>/dev/null || true
    update-desktop-database "$1/share/applications" 2>/dev/null || true
}

remove_file_type() { # and the caches, unless other programs are in them
    [ -e "$1/$file_type" ] || return 0
    rm "$1/$file_type"
    update_file_types "$1"
    if rmdir "$1/share/mime/packages" 2>/dev/null; then rm -rf "$1/share/mime"; fi
    grep -qs = "$1/share/applications/mimeinfo.cache" || rm -f "$1/share/applications/mimeinfo.cache"
}

uninstall() {
    rm -rf "$1/lib/nasclustergui" "$1/share/doc/nasclustergui"
    rm -f "$1/bin/nasclustergui" "$1/$menu" "$1/share/man/man1/nasclustergui.1.gz" \
        "$1/share/metainfo/org.nasclustergui.NasClusterGui.metainfo.xml" \
        "$1/share/icons/hicolor/scalable/apps/nasclustergui.svg"
    remove_file_type "$1"
    (cd "$1" && rmdir -p --ignore-fail-on-non-empty bin lib share/applications share/doc share/man/man1 \
        share/metainfo share/icons/hicolor/scalable/apps) 2>/dev/null || true # only those that are now empty
}

clean_up() { # remove other versions that are not running, and interrupted extractions
    find "$cache" -mindepth 1 -maxdepth 1 -mmin +60 ! -name "$id" | while read -r old; do
        [ -n "$(find /proc/[0-9]*/exe -lname "$old/*" 2>/dev/null)" ] || rm -rf "$old"
    done
}

case ${1-} in
    --install | --uninstall)
        if [ "$(id -u)" = 0 ]; then place=/usr/local; else place=$HOME/.local; fi
        place=${2:-$place}
        uninstall "$place"
        if [ "$1" = --uninstall ]; then
            rm -rf "$cache"
            rmdir --ignore-fail-on-non-empty "${cache%/*}" 2>/dev/null || true
            exit 0
        fi
        mkdir -p "$place"
        unpack "$place"
        place=$(cd "$place" && pwd)
        sed -i "s|^Exec=nasclustergui|Exec=\"$place/bin/nasclustergui\"|" "$place/$menu"
        update_file_types "$place"
        log "Installed: $place/bin/nasclustergui"
        ;;
    *)
        if [ ! -d "$cache/$id" ]; then
            mkdir -p "$cache"
            new=$(mktemp -d "$cache/new.XXXXXX")
            trap 'rm -rf "$new"' EXIT
            trap 'exit 130' HUP INT TERM
            unpack "$new"
            clean_up
            mv -T "$new" "$cache/$id" 2>/dev/null || [ -d "$cache/$id" ] # another instance may have won the race
            trap - EXIT HUP INT TERM
        fi
        exec "$cache/$id/bin/nasclustergui" "$@"
        ;;
esac
exit 0
