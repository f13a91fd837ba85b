#!/bin/sh
# Mount a volume, and write, read and delete a file. Run it in a mount namespace of its own.
# Usage: gluster_round_trip.sh FOLDER SERVER VOLUME NAME, where FOLDER has the files "hosts" and "payload".
set -eu
folder=$1 server=$2 volume=$3 file=$1/mount/$4
mount --bind "$folder/hosts" /etc/hosts
mkdir "$folder/mount"
glusterfs --no-daemon --volfile-server="$server" --volfile-id="$volume" --log-file=/dev/null "$folder/mount" &
until grep -q " $folder/mount " /proc/mounts; do
    kill -0 $! 2>/dev/null || { echo "the mount failed"; exit 1; }
    sleep 0.2
done
dd if="$folder/payload" of="$file" conv=fsync status=none
cmp "$folder/payload" "$file"
rm "$file"
