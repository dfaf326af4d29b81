/* Imitates a slow disk under PostgreSQL. A test node preloads this library. While /run/slow-replay exists, the recovery
 * needs PAGE_MS for each page that it reads. While /run/slow-checkpoint exists, a checkpoint needs that for each page of
 * a table. Unlike a suspended process, both make steady progress, and they need no processor time. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* PostgreSQL writes the job of a process over its name, as in "postgres: 15/main: checkpointer". */
static void delay_page(const char *job, const char *switch_file) {
  const char *title = program_invocation_name;
  int earlier_error = errno;
  if (strstr(title, "postgres: ") == title && strstr(title, job) && access(switch_file, F_OK) == 0)
    usleep(PAGE_MS * 1000);
  errno = earlier_error;
}

ssize_t pread(int file, void *buffer, size_t length, off_t offset) {
  delay_page("startup", "/run/slow-replay");
  return syscall(SYS_pread64, file, buffer, length, offset);
}

/* A server that archives fills its last WAL segment page by page when it stops. A disk would write that in one go. */
static int is_wal(int file) {
  char link[32], path[256] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/pg_wal/");
}

ssize_t pwrite(int file, const void *buffer, size_t length, off_t offset) {
  if (strstr(program_invocation_name, "checkpointer") && !is_wal(file))
    delay_page("checkpointer", "/run/slow-checkpoint");
  return syscall(SYS_pwrite64, file, buffer, length, offset);
}
