/*
 * Preloaded into a user-mode kernel. While that works its clock runs SLOWER times slower than the machine's, so that programs
 * in it seem as fast as outside, and all their timeouts hold. The time in which it would only wait is skipped.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <time.h>

#define NS_PER_S 1000000000LL

static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_settime)(timer_t, int, const struct itimerspec *, struct itimerspec *);
static int (*real_suspend)(const sigset_t *);
static long long slower;
static volatile long long skipped_ns;
/* The kernel has one timer. */
static timer_t its_timer;

static long long ns_of(struct timespec time) { return time.tv_sec * NS_PER_S + time.tv_nsec; }
static struct timespec time_of(long long ns) { return (struct timespec){ns / NS_PER_S, ns % NS_PER_S}; }

__attribute__((constructor)) static void begin(void) {
  real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_settime = dlsym(RTLD_NEXT, "timer_settime");
  real_suspend = dlsym(RTLD_NEXT, "sigsuspend");
  slower = atoll(getenv("SLOWER"));
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int failed = real_gettime(clock, now);
  if (!failed && clock == CLOCK_MONOTONIC) *now = time_of(ns_of(*now) / slower + skipped_ns);
  return failed;
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *in, struct itimerspec *before) {
  struct itimerspec later = {time_of(ns_of(in->it_interval) * slower), time_of(ns_of(in->it_value) * slower)};
  its_timer = timer;
  return real_settime(timer, flags, &later, before);
}

/* The kernel is idle, with the timer's signal blocked until here. */
int sigsuspend(const sigset_t *mask) {
  struct itimerspec left;
  if (timer_gettime(its_timer, &left) == 0 && ns_of(left.it_value) > 0) {
    skipped_ns += ns_of(left.it_value) / slower;
    left.it_value = time_of(1);
    real_settime(its_timer, 0, &left, NULL);
  }
  return real_suspend(mask);
}
