// A library for LD_PRELOAD that makes single threads lose the processor, as on an overloaded machine.
// While the file in STALL_LOG exists, the running thread now and then sleeps wherever it is, and adds a byte to that
// file. The other threads go on.
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define PROCESSOR_TIME_BETWEEN_STALLS_US 40000

static const char *log_path;

// Sleeps for 5, 10, 20 and so on up to 320 ms. The clock chooses, because a signal handler must not call rand.
static void sleep_at_random(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    struct timespec length = { .tv_nsec = 5000000L << (now.tv_nsec / 1000 % 7) };
    nanosleep(&length, NULL);
}

static void stall(int signal_number)
{
    int saved_errno = errno;
    int log = open(log_path, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (log >= 0)
    {
        write(log, "s", 1);
        close(log);
        sleep_at_random();
    }

    errno = saved_errno;
}

__attribute__((constructor)) static void install(void)
{
    log_path = getenv("STALL_LOG");

    // Block all signals meanwhile: a thread without a processor does not answer the garbage collector either.
    struct sigaction action = { .sa_handler = stall, .sa_flags = SA_RESTART };
    sigfillset(&action.sa_mask);
    sigaction(SIGVTALRM, &action, NULL);

    // This timer counts processor time, so its signal goes to a thread that is running.
    struct timeval period = { .tv_usec = PROCESSOR_TIME_BETWEEN_STALLS_US };
    struct itimerval timer = { .it_interval = period, .it_value = period };
    setitimer(ITIMER_VIRTUAL, &timer, NULL);
}
