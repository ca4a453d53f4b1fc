/* A hung disk: no fsync returns while the file HUNG_FSYNC_FILE exists. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int after_the_hang(long call, int fd) {
    while (access(getenv("HUNG_FSYNC_FILE"), F_OK) == 0) {
        usleep(100000);
    }
    return (int)syscall(call, fd);
}

int fsync(int fd) { return after_the_hang(SYS_fsync, fd); }
int fdatasync(int fd) { return after_the_hang(SYS_fdatasync, fd); }
