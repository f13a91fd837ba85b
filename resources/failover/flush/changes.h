/* Flush a file server's changes before it confirms them. docs/design/failover-volumes.md explains why.
 *
 * The server loads this through LD_PRELOAD, so these functions replace those of glibc.
 */

#include "libc.h"

/* Declare `next` as glibc's function of this name. */
#define FIND_NEXT(name) \
    static __typeof__(name) *next; \
    if (next == NULL) \
        next = dlsym(RTLD_NEXT, #name)

#define DESCRIPTORS "/proc/self/fd/"
#define DESCRIPTOR_PATH_BYTES 32

/* Each server's file decides what is flushed, and when a file's attributes are. */
static int is_durable(int fd);
static void note_changed_file(int fd);

static int starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* The servers ignore some errors and clients others, so only ending the process keeps the change unconfirmed. */
static void give_up(void)
{
    syslog(LOG_ERR, "A change to a failover volume cannot be flushed, so the clients are disconnected: %m");
    _exit(1);
}

static void flush_path(int folder, const char *path)
{
    int user = setfsuid(0); /* The client may change what it may not read. This affects only the calling thread. */
    int fd = openat(folder, path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    int error = errno;

    setfsuid(user);
    errno = error;
    if (fd < 0) {
        int is_special_file = error == ELOOP || error == ENXIO || error == EACCES;
        if (!is_special_file && error != ENOENT)
            give_up();
        return;
    }
    if (fsync(fd) != 0 && errno != EINVAL)
        give_up();
    close(fd);
}

static void flush_file(int fd)
{
    char path[DESCRIPTOR_PATH_BYTES];

    if (fsync(fd) == 0 || errno == EINVAL)
        return;
    if (errno != EBADF) /* O_PATH */
        give_up();
    snprintf(path, sizeof path, DESCRIPTORS "%d", fd);
    flush_path(AT_FDCWD, path);
}

/* The functions named after_… take the result of a call, and return it. */
static int after_name_change(int result, int folder, const char *path)
{
    const char *slash = strrchr(path, '/');
    char parent[PATH_MAX];

    if (result == 0 && path[0] != '/' && is_durable(folder)) {
        snprintf(parent, sizeof parent, "%.*s.", slash == NULL ? 0 : (int)(slash + 1 - path), path);
        flush_path(folder, parent);
    }
    return result;
}

static int after_rename(int result, int old_folder, const char *old_path, int new_folder, const char *new_path)
{
    after_name_change(result, new_folder, new_path);
    return after_name_change(result, old_folder, old_path);
}

static int after_file_change(int result, int fd)
{
    if (result == 0)
        note_changed_file(fd);
    return result;
}

/* The servers use a path only for a descriptor that was opened with O_PATH. */
static int after_path_change(int result, const char *path)
{
    if (path == NULL || !starts_with(path, DESCRIPTORS))
        return result;
    return after_file_change(result, atoi(path + strlen(DESCRIPTORS)));
}

int mkdirat(int folder, const char *path, mode_t mode)
{
    FIND_NEXT(mkdirat);
    if (starts_with(path, ".::TMPNAME:")) /* Samba renames it next. */
        return next(folder, path, mode);
    return after_name_change(next(folder, path, mode), folder, path);
}

int mknodat(int folder, const char *path, mode_t mode, dev_t device)
{
    FIND_NEXT(mknodat);
    return after_name_change(next(folder, path, mode, device), folder, path);
}

int symlinkat(const char *target, int folder, const char *path)
{
    FIND_NEXT(symlinkat);
    return after_name_change(next(target, folder, path), folder, path);
}

int linkat(int old_folder, const char *old_path, int folder, const char *path, int flags)
{
    FIND_NEXT(linkat);
    return after_name_change(next(old_folder, old_path, folder, path, flags), folder, path);
}

int unlinkat(int folder, const char *path, int flags)
{
    FIND_NEXT(unlinkat);
    return after_name_change(next(folder, path, flags), folder, path);
}

int renameat(int old_folder, const char *old_path, int folder, const char *path)
{
    FIND_NEXT(renameat);
    return after_rename(next(old_folder, old_path, folder, path), old_folder, old_path, folder, path);
}

int renameat2(int old_folder, const char *old_path, int folder, const char *path, unsigned int flags)
{
    FIND_NEXT(renameat2);
    return after_rename(next(old_folder, old_path, folder, path, flags), old_folder, old_path, folder, path);
}

int fchmod(int fd, mode_t mode)
{
    FIND_NEXT(fchmod);
    return after_file_change(next(fd, mode), fd);
}

int chmod(const char *path, mode_t mode)
{
    FIND_NEXT(chmod);
    return after_path_change(next(path, mode), path);
}

int fchown(int fd, uid_t user, gid_t group)
{
    FIND_NEXT(fchown);
    return after_file_change(next(fd, user, group), fd);
}

int chown(const char *path, uid_t user, gid_t group)
{
    FIND_NEXT(chown);
    return after_path_change(next(path, user, group), path);
}

int futimens(int fd, const void *times)
{
    FIND_NEXT(futimens);
    return after_file_change(next(fd, times), fd);
}

int utimensat(int folder, const char *path, const void *times, int flags)
{
    FIND_NEXT(utimensat);
    return after_path_change(next(folder, path, times, flags), path);
}

int fsetxattr(int fd, const char *name, const void *value, size_t size, int flags)
{
    FIND_NEXT(fsetxattr);
    return after_file_change(next(fd, name, value, size, flags), fd);
}

int setxattr(const char *path, const char *name, const void *value, size_t size, int flags)
{
    FIND_NEXT(setxattr);
    return after_path_change(next(path, name, value, size, flags), path);
}

int fremovexattr(int fd, const char *name)
{
    FIND_NEXT(fremovexattr);
    return after_file_change(next(fd, name), fd);
}

int removexattr(const char *path, const char *name)
{
    FIND_NEXT(removexattr);
    return after_path_change(next(path, name), path);
}
