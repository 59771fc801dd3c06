/*  test_scheduling.c - when the threads of a process get SCHED_BATCH, and when they lose it. */
#include <criterion/criterion.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "actors/runtime/system/scheduling.h"

constexpr uint64_t START_US = 5'000'000;

static void s_set (int policy)
{
    cr_assert_eq (sched_setscheduler (0, policy, &(struct sched_param){0}), 0);
}

static scheduling_t s_new (int policy, scheduling_mode_t mode)
{
    scheduling_t self;
    s_set (policy);
    scheduling_init (&self, mode);
    return self;
}

/*  Notes turns with so many requests each, at this distance. Returns the time of the last. */
static uint64_t s_turns (scheduling_t *self, size_t turns, size_t requests, uint64_t apart_us)
{
    for (size_t i = 0; i < turns; i++)
        scheduling_note (self, requests, START_US + i * apart_us);
    return START_US + (turns - 1) * apart_us;
}

Test (scheduling, auto_uses_batch_under_load_and_for_a_while_after_it)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
    uint64_t last_us = s_turns (&self, SCHEDULING_QUEUED_COUNT, 2, 10);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
    scheduling_note (&self, 0, last_us + SCHEDULING_HOLD_US - 1);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
    scheduling_note (&self, 0, last_us + SCHEDULING_HOLD_US);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
}

/*  From now on, the call fails in this process, as under a service's SystemCallFilter. */
static void s_forbid_changes (void)
{
    struct sock_filter steps[] = {
        BPF_STMT (BPF_LD | BPF_W | BPF_ABS, offsetof (struct seccomp_data, nr)),
        BPF_JUMP (BPF_JMP | BPF_JEQ | BPF_K, SYS_sched_setscheduler, 0, 1),
        BPF_STMT (BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT (BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    const struct sock_fprog program = {sizeof steps / sizeof *steps, steps};
    cr_assert_eq (prctl (PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
    cr_assert_eq (prctl (PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), 0);
}

Test (scheduling, a_refusal_by_the_kernel_is_reported_once)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    uint64_t last_us = s_turns (&self, SCHEDULING_QUEUED_COUNT, 2, 10);
    cr_assert_eq (scheduling_refusal (&self), 0);
    s_forbid_changes ();
    scheduling_note (&self, 0, last_us + SCHEDULING_HOLD_US);
    cr_assert_eq (scheduling_refusal (&self), EPERM);
    cr_assert_eq (scheduling_refusal (&self), 0);
}

Test (scheduling, one_fast_client_is_no_load)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    s_turns (&self, 10000, 1, 10);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
}

static void s_writes (scheduling_t *self, size_t turns, size_t writes)
{
    for (size_t i = 0; i < turns; i++) {
        for (size_t j = 0; j < writes; j++)
            scheduling_note_write (self);
        scheduling_note (self, 0, START_US);
    }
}

Test (scheduling, conditional_writes_are_a_load_only_if_they_wait_for_each_other)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    s_writes (&self, 10000, 1);
    s_writes (&self, SCHEDULING_QUEUED_COUNT / 2 - 1, 2);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
    s_writes (&self, 1, 2);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
}

Test (scheduling, rare_bursts_are_no_load)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    s_turns (&self, 100, SCHEDULING_QUEUED_COUNT, SCHEDULING_WINDOW_US);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
}

Test (scheduling, normal_ignores_load)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_NORMAL);
    s_turns (&self, 1000, 10, 10);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
}

Test (scheduling, batch_needs_no_load)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_BATCH);
    s_turns (&self, 3, 0, SCHEDULING_HOLD_US);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
}

Test (scheduling, the_policy_of_the_start_stays)
{
    scheduling_t self = s_new (SCHED_BATCH, SCHEDULING_AUTO);
    scheduling_note (&self, 0, s_turns (&self, 1000, 10, 10) + SCHEDULING_HOLD_US);
    scheduling_clear (&self);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
}

static void *s_load (void *self)
{
    s_turns (self, 1000, 10, 10);
    return NULL;
}

Test (scheduling, other_threads_change_too)
{
    scheduling_t self = s_new (SCHED_OTHER, SCHEDULING_AUTO);
    pthread_t thread;
    cr_assert_eq (pthread_create (&thread, NULL, s_load, &self), 0);
    pthread_join (thread, NULL);
    cr_assert_eq (sched_getscheduler (0), SCHED_BATCH);
    scheduling_clear (&self);
    cr_assert_eq (sched_getscheduler (0), SCHED_OTHER);
}
