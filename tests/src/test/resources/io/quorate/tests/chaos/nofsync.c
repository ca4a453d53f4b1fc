/*
 * Negative control: a machine on which consensus logs are not synced any more once the file NOFSYNC_FILE is there. All else is, such as
 * votes and the logs of earlier terms: where those are lost, too, a node refuses to start, and nobody sees which entries are gone.
 * The logs are the files whose path contains NOFSYNC_PATH.
 * gcc -shared -fPIC -o nofsync.so nofsync.c
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_skipped(int fd) {
    char link[64], path[4096];
    if (access(getenv("NOFSYNC_FILE"), F_OK) != 0) {
        return 0;
    }
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length < 0) {
        return 0;
    }
    path[length] = 0;
    return strstr(path, getenv("NOFSYNC_PATH")) != NULL;
}

int fsync(int fd) { return is_skipped(fd) ? 0 : (int)syscall(SYS_fsync, fd); }
int fdatasync(int fd) { return is_skipped(fd) ? 0 : (int)syscall(SYS_fdatasync, fd); }
