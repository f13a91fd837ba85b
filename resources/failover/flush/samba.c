/* For smbd, which has one process for each client. A file is flushed once, when it is closed. */

#include "changes.h"

#define VOLUMES "/srv/failover/"
#define FAST_WRITES_MARK "/.nascluster-fast-writes"
#define MAX_FAST_SHARES 64
#define MAX_DESCRIPTORS 65536

static char *fast_shares[MAX_FAST_SHARES];
static int fast_share_count;
static char has_changed[MAX_DESCRIPTORS];

static int is_fast_share(const char *path, size_t length)
{
    for (int index = 0; index < fast_share_count; index++)
        if (strlen(fast_shares[index]) == length && strncmp(fast_shares[index], path, length) == 0)
            return 1;
    return 0;
}

/* smbd serves a request from the share's top folder. */
static int serves_fast_share(void)
{
    char path[PATH_MAX];

    return fast_share_count > 0 && getcwd(path, sizeof path) != NULL && is_fast_share(path, strlen(path));
}

static int is_durable(int fd)
{
    char link[DESCRIPTOR_PATH_BYTES] = "/proc/self/cwd";
    char start[sizeof VOLUMES] = "";

    if (fd != AT_FDCWD)
        snprintf(link, sizeof link, DESCRIPTORS "%d", fd);
    if (readlink(link, start, sizeof start - 1) < 0) /* The path may be too long. */
        return !serves_fast_share();
    return strcmp(start, VOLUMES) == 0 && !serves_fast_share();
}

static void note_changed_file(int fd)
{
    if (fd >= 0 && fd < MAX_DESCRIPTORS)
        has_changed[fd] = 1;
    else if (is_durable(fd))
        flush_file(fd);
}

static void flush_before_close(int fd)
{
    int error = errno;
    int flags = fcntl(fd, F_GETFL);
    int is_needed = (flags & O_ACCMODE) != O_RDONLY;

    if (flags >= 0 && fd < MAX_DESCRIPTORS && has_changed[fd]) {
        has_changed[fd] = 0;
        is_needed = 1;
    }
    if (flags >= 0 && is_needed && is_durable(fd))
        flush_file(fd);
    errno = error;
}

int close(int fd)
{
    FIND_NEXT(close);
    flush_before_close(fd);
    return next(fd);
}

int closedir(void *directory)
{
    FIND_NEXT(closedir);
    if (directory != NULL)
        flush_before_close(dirfd(directory));
    return next(directory);
}

/* A share with fast writes has the mark in `fileid:nolock_paths`, so smbd looks for it whenever a client connects. */
int stat(const char *path, void *status)
{
    const char *name = path == NULL ? NULL : strrchr(path, '/');
    char *share;

    FIND_NEXT(stat);
    if (name == NULL || !starts_with(path, VOLUMES) || strcmp(name, FAST_WRITES_MARK) != 0)
        return next(path, status);
    if (!is_fast_share(path, name - path) && fast_share_count < MAX_FAST_SHARES) {
        share = strndup(path, name - path);
        if (share != NULL)
            fast_shares[fast_share_count++] = share;
    }
    return next(VOLUMES, status); /* Samba would log a path that does not exist. */
}
