/*
 * Preloaded into a user-mode kernel. Linux 6.1 restores the floating-point registers of its programs from a buffer of a
 * fixed size. The host refuses a buffer that is shorter than its processor's state, as it is on processors with AMX, and
 * the kernel then cannot start init. So the buffer is padded with zeros, which are the initial state of those registers.
 */
#define _GNU_SOURCE
#include <cpuid.h>
#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

static long (*real_ptrace)(enum __ptrace_request, ...);
/* One buffer is enough, because the kernel has only one processor. */
static struct iovec padded;

__attribute__((constructor)) static void allocate_buffer(void) {
  unsigned int unused, state_bytes = 0;
  real_ptrace = dlsym(RTLD_NEXT, "ptrace");
  /* This leaf of CPUID gives the size of the state for the features that the host has enabled. */
  __get_cpuid_count(0xd, 0, &unused, &state_bytes, &unused, &unused);
  padded = (struct iovec){calloc(1, state_bytes), state_bytes};
}

long ptrace(enum __ptrace_request request, ...) {
  va_list arguments;
  va_start(arguments, request);
  pid_t pid = va_arg(arguments, pid_t);
  void *address = va_arg(arguments, void *);
  struct iovec *data = va_arg(arguments, struct iovec *);
  va_end(arguments);
  if (request != PTRACE_SETREGSET || (unsigned int)(size_t)address != NT_X86_XSTATE || data->iov_len >= padded.iov_len)
    return real_ptrace(request, pid, address, data);
  memcpy(padded.iov_base, data->iov_base, data->iov_len);
  struct iovec whole = padded;
  return real_ptrace(request, pid, address, &whole);
}
