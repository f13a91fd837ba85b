/* Part of the stand-in for the kernel's RBD client: show an image as one file, for a loop device.
 *
 * Like drivers/block/rbd.c with "exclusive,noshare", it is a Ceph client of its own, has no cache, keeps many requests
 * in flight, and never hands over the lock. A write is answered once Ceph has committed it, and a blocklisted client's
 * requests fail with EIO. It prints its client address. Unmounting the file ends it.
 *
 * Usage: stand-in-rbd-file USER POOL IMAGE FILE
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/fuse.h>
#include <rbd/librbd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#define MAX_BYTES (1 << 20)

struct request {
    uint64_t id;
    uint32_t opcode;
    uint32_t size;
    char data[];
};

static int fuse;
static rbd_image_t image;
static uint64_t image_bytes;

static void require(int result, const char *step) {
    if (result < 0) {
        fprintf(stderr, "%s: %s\n", step, strerror(-result));
        _exit(1);
    }
}

static void reply(uint64_t id, int error, const void *data, size_t size) {
    struct fuse_out_header header = {sizeof header + size, error, id};
    struct iovec parts[] = {{&header, sizeof header}, {(void *)data, size}};
    if (writev(fuse, parts, 2) < 0) {
        perror("reply");
    }
}

static void finish(rbd_completion_t completion, void *argument) {
    struct request *request = argument;
    ssize_t result = rbd_aio_get_return_value(completion);
    struct fuse_write_out written = {.size = request->size};
    if (result < 0) {
        reply(request->id, -EIO, NULL, 0);
    } else if (request->opcode == FUSE_READ) {
        reply(request->id, 0, request->data, result);
    } else if (request->opcode == FUSE_WRITE) {
        reply(request->id, 0, &written, sizeof written);
    } else {
        reply(request->id, 0, NULL, 0);
    }
    rbd_aio_release(completion);
    free(request);
}

static void submit(const struct fuse_in_header *header, uint64_t offset, uint64_t size, const void *data) {
    size_t buffered = header->opcode == FUSE_FALLOCATE ? 0 : size;
    struct request *request = malloc(sizeof *request + buffered);
    rbd_completion_t completion;
    *request = (struct request){header->unique, header->opcode, buffered};
    rbd_aio_create_completion(request, finish, &completion);
    if (header->opcode == FUSE_READ) {
        rbd_aio_read(image, offset, size, request->data, completion);
    } else if (header->opcode == FUSE_WRITE) {
        rbd_aio_write(image, offset, size, memcpy(request->data, data, size), completion);
    } else {
        rbd_aio_write_zeroes(image, offset, size, completion, 0, 0);
    }
}

static void serve(const struct fuse_in_header *header) {
    const struct fuse_read_in *read = (const void *)(header + 1);
    const struct fuse_write_in *write = (const void *)(header + 1);
    const struct fuse_fallocate_in *hole = (const void *)(header + 1);
    struct fuse_init_out init = {
        .major = 7,
        .minor = 31,
        .flags = FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
        .max_background = 128,
        .congestion_threshold = 128,
        .max_write = MAX_BYTES,
        .max_pages = MAX_BYTES / 4096,
    };
    struct fuse_attr_out attributes = {
        .attr_valid = 86400,
        .attr = {.ino = 1, .size = image_bytes, .mode = S_IFREG | 0600, .nlink = 1},
    };
    struct fuse_open_out opened = {.open_flags = FOPEN_DIRECT_IO};
    switch (header->opcode) {
    case FUSE_INIT:
        return reply(header->unique, 0, &init, sizeof init);
    case FUSE_GETATTR:
        return reply(header->unique, 0, &attributes, sizeof attributes);
    case FUSE_OPEN:
        return reply(header->unique, 0, &opened, sizeof opened);
    case FUSE_READ:
        return submit(header, read->offset, read->size, NULL);
    case FUSE_WRITE:
        return submit(header, write->offset, write->size, write + 1);
    case FUSE_FALLOCATE:
        return submit(header, hole->offset, hole->length, NULL);
    case FUSE_FSYNC: /* Nothing is cached. */
    case FUSE_RELEASE:
        return reply(header->unique, 0, NULL, 0);
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT:
        return;
    default:
        return reply(header->unique, -ENOSYS, NULL, 0);
    }
}

int main(int count, char **arguments) {
    static _Alignas(8) char buffer[MAX_BYTES + 8192];
    char options[100];
    char *address;
    rados_t cluster;
    rados_ioctx_t pool;
    require(count == 5 ? 0 : -EINVAL, "usage: stand-in-rbd-file USER POOL IMAGE FILE");
    require(rados_create(&cluster, arguments[1]), "create");
    require(rados_conf_read_file(cluster, NULL), "configuration");
    require(rados_conf_set(cluster, "rbd_cache", "false"), "rbd_cache");
    require(rados_conf_set(cluster, "rbd_io_scheduler", "none"), "rbd_io_scheduler");
    require(rados_conf_set(cluster, "client_mount_timeout", "60"), "client_mount_timeout");
    require(rados_connect(cluster), "connect");
    require(rados_ioctx_create(cluster, arguments[2], &pool), "pool");
    require(rbd_open(pool, arguments[3], &image, NULL), "open");
    require(rbd_lock_acquire(image, RBD_LOCK_MODE_EXCLUSIVE), "exclusive lock");
    require(rbd_get_size(image, &image_bytes), "size");
    require(rados_getaddrs(cluster, &address), "address");
    printf("%s\n", address);
    fflush(stdout);
    fuse = open("/dev/fuse", O_RDWR);
    snprintf(options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0,allow_other", fuse);
    require(mount("rbd", arguments[4], "fuse", MS_NOSUID | MS_NODEV, options) ? -errno : 0, "mount");
    while (1) {
        if (read(fuse, buffer, sizeof buffer) > 0) {
            serve((void *)buffer);
        } else if (errno != EINTR && errno != ENOENT) {
            break;
        }
    }
    rbd_close(image);
    _exit(0);
}
