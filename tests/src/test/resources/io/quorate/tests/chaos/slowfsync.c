/*
 * A slow disk: while the file SLOW_FSYNC_FILE exists, each fsync takes 100 times as long as it really did.
 * gcc -shared -fPIC -o slowfsync.so slowfsync.c
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL

static long long nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * SECOND + now.tv_nsec;
}

static int slowly(long call, int fd) {
    long long start = nanos();
    int result = (int)syscall(call, fd);
    long long delay = 99 * (nanos() - start);
    if (result == 0 && access(getenv("SLOW_FSYNC_FILE"), F_OK) == 0) {
        struct timespec rest = {delay / SECOND, delay % SECOND};
        while (nanosleep(&rest, &rest) != 0 && errno == EINTR) {
        }
    }
    return result;
}

int fsync(int fd) { return slowly(SYS_fsync, fd); }
int fdatasync(int fd) { return slowly(SYS_fdatasync, fd); }
