/* What the libraries use of glibc on 64-bit Linux. The nodes have no C headers. */

#define NULL ((void *)0)
#define RTLD_NEXT ((void *)-1)
#define RTLD_DEEPBIND 8
#define PATH_MAX 4096
#define AT_FDCWD -100
#define F_GETFL 3
#define O_RDONLY 0
#define O_ACCMODE 03
#define O_CREAT 0100
#define O_TRUNC 01000
#define O_NONBLOCK 04000
#define O_CLOEXEC 02000000
#define ENOENT 2
#define ENXIO 6
#define EBADF 9
#define EACCES 13
#define EINVAL 22
#define ELOOP 40
#define LOG_ERR 3
#define errno (*__errno_location())

typedef unsigned long size_t;
typedef long off_t;
typedef unsigned long dev_t;
typedef unsigned int mode_t;
typedef unsigned int uid_t;
typedef unsigned int gid_t;

int *__errno_location(void);
void _exit(int status);
int atoi(const char *text);
int close(int fd);
int dirfd(void *directory);
void *dlsym(void *library, const char *name);
int fcntl(int fd, int command, ...);
int fsync(int fd);
char *getcwd(char *path, size_t size);
int openat(int folder, const char *path, int flags, ...);
long readlink(const char *link, char *target, size_t size);
int setfsuid(uid_t user);
int snprintf(char *text, size_t size, const char *format, ...);
int strcmp(const char *first, const char *second);
size_t strlen(const char *text);
int strncmp(const char *first, const char *second, size_t length);
char *strndup(const char *text, size_t length);
char *strrchr(const char *text, int character);
void syslog(int priority, const char *format, ...);
