/* For the NFS-Ganesha of one volume. It flushes data itself, and keeps files open, so all else is flushed at once. */

#include "changes.h"

static int is_durable(int fd)
{
    return 1;
}

static void note_changed_file(int fd)
{
    flush_file(fd);
}

static int after_open(int fd, int flags)
{
    if (fd >= 0 && (flags & (O_CREAT | O_TRUNC)))
        flush_file(fd);
    return fd;
}

int openat64(int folder, const char *path, int flags, mode_t mode)
{
    FIND_NEXT(openat64);
    return after_open(next(folder, path, flags, mode), flags);
}

int open_by_handle_at(int mount, void *handle, int flags)
{
    FIND_NEXT(open_by_handle_at);
    return after_open(next(mount, handle, flags), flags);
}

int ftruncate64(int fd, off_t size)
{
    FIND_NEXT(ftruncate64);
    return after_file_change(next(fd, size), fd);
}

int fallocate64(int fd, int mode, off_t offset, off_t size)
{
    FIND_NEXT(fallocate64);
    return after_file_change(next(fd, mode, offset, size), fd);
}

/* With RTLD_DEEPBIND, Ganesha's back end would call glibc directly. */
void *dlopen(const char *path, int flags)
{
    FIND_NEXT(dlopen);
    return next(path, flags & ~RTLD_DEEPBIND);
}
