/*  test_admission.c - admission of requests while a queue persists, and after it drains. */
#include "coordinator_rig.h"

#include "actors/coordinator/load/admission.h"
#include "messages/minmax.h"

#define COUNT_MAX 4096u

/*  A model of a node that answers one request every `each_us`, in order. A request arrives every
 *  `every_us`, from clients that each have `own` requests in progress. */
typedef struct {
    admission_t admission;
    uint64_t now_us;
    uint64_t began_us[COUNT_MAX]; /* a ring buffer of the requests in progress */
    size_t first;
    size_t count;
    uint64_t free_us; /* when the node is done with the present one */
    uint64_t longest_us;
    uint64_t refused;
} queue_t;

static void s_run (queue_t *self, uint64_t for_us, unsigned each_us, unsigned every_us,
                   uint32_t own)
{
    self->longest_us = self->refused = 0;
    for (uint64_t end_us = self->now_us + for_us; self->now_us < end_us; self->now_us += every_us) {
        while (self->count > 0 && self->free_us + each_us <= self->now_us) {
            self->free_us += each_us;
            uint64_t took_us = self->free_us - self->began_us[self->first];
            admission_note (&self->admission, took_us);
            self->longest_us = MAX_OF (took_us, self->longest_us);
            self->first = (self->first + 1) % COUNT_MAX;
            self->count--;
        }
        if (!admission_admit (&self->admission, self->count, own, self->now_us)) {
            self->refused++;
            continue;
        }
        if (self->count == 0 && self->free_us < self->now_us)
            self->free_us = self->now_us;
        self->began_us[(self->first + self->count++) % COUNT_MAX] = self->now_us;
    }
}

static queue_t s_queue (void)
{
    queue_t queue = {.now_us = 1000 * MS};
    admission_init (&queue.admission, COUNT_MAX);
    return queue;
}

Test (admission, what_can_be_served_is_let_in)
{
    queue_t queue = s_queue ();
    s_run (&queue, 5000 * MS, 20, 22, 100);
    cr_assert_eq (queue.refused, 0);
    cr_assert_eq (admission_limit (&queue.admission, queue.now_us), COUNT_MAX);
}

Test (admission, a_burst_is_no_queue)
{
    queue_t queue = s_queue ();
    for (int i = 0; i < 20; i++) {
        s_run (&queue, 4 * MS, 20, 2, 100); /* 2,000 requests, which take 40 ms */
        cr_assert_eq (queue.refused, 0);
        s_run (&queue, 96 * MS, 20, 200, 1);
        cr_assert_eq (queue.refused, 0);
    }
}

Test (admission, twice_as_much_as_can_be_served)
{
    queue_t queue = s_queue ();
    s_run (&queue, 1000 * MS, 20, 10, 100);
    s_run (&queue, 5000 * MS, 20, 10, 100);
    cr_assert_leq (queue.longest_us, ADMISSION_TARGET_US * 3 / 2, "%llu us",
                   (unsigned long long) queue.longest_us);
    cr_assert_lt (queue.refused, 255000, "it is never idle: one half is served");
    cr_assert_lt (admission_limit (&queue.admission, queue.now_us), COUNT_MAX);
    /* A client with few requests in progress gets the remaining room. */
    cr_assert (admission_admit (&queue.admission, queue.count, 0, queue.now_us));
    s_run (&queue, 3000 * MS, 20, 25, 100);
    s_run (&queue, 60 * MS, 20, 15, 100);
    cr_assert_eq (queue.refused, 0, "it is over");
}

/*  Clients send 4,000 requests at once and wait for all replies. The disk takes 2 ms for each. */
Test (admission, who_waits_for_its_answers_is_served)
{
    admission_t admission;
    admission_init (&admission, COUNT_MAX);
    uint64_t now_us = 1000 * MS;
    for (int i = 0; i < 5; i++) {
        for (size_t sent = 0; sent < 4000; sent++)
            cr_assert (admission_admit (&admission, sent, 1000, now_us));
        uint64_t began_us = now_us;
        for (size_t answered = 0; answered < 4000; answered++)
            admission_note (&admission, (now_us += 2 * MS) - began_us);
    }
}

Test (admission, who_waits_for_its_answers_is_served_after_a_crowd_too)
{
    admission_t admission;
    admission_init (&admission, COUNT_MAX);
    uint64_t now_us = 1000 * MS;
    cr_assert_not (admission_admit (&admission, COUNT_MAX, 1000, now_us));
    for (int i = 0; i < 5; i++)
        for (size_t sent = 0; sent < 3000; sent++, now_us += 100)
            cr_assert (admission_admit (&admission, sent, 1000, now_us));
}

Test (admission, slow_answers_to_a_few_are_no_queue)
{
    queue_t queue = s_queue ();
    for (int i = 0; i < 100; i++) {
        cr_assert_not (admission_admit (&queue.admission, COUNT_MAX, 100, queue.now_us), "a crowd");
        admission_note (&queue.admission, 5000 * MS);
        cr_assert (admission_admit (&queue.admission, ADMISSION_MIN * 3 / 4 - 1, 100,
                                    queue.now_us += 100 * MS));
    }
}

Test (admission, it_is_never_more_than_configured)
{
    admission_t admission;
    admission_init (&admission, 4);
    for (unsigned i = 0; i < 100; i++) {
        cr_assert (admission_admit (&admission, 3, 1, i * 100 * MS));
        cr_assert_not (admission_admit (&admission, 4, 1, i * 100 * MS));
        if (i % 2 == 0)
            admission_note (&admission, 5000 * MS);
    }
}

/*  A whole coordinator gets twice the 10,000 reads a second that its replica serves. A queue of
 *  limits/in_flight takes 410 ms, which is within the time-out. So overload.h refuses nothing. */
Test (admission, it_shortens_a_queue_that_no_other_limit_does)
{
    enum { TURNS_COUNT = 12000, EACH_US = 100 };
    static struct {
        uint64_t request; /* 0: a ping */
        uint64_t sent_us;
    } queue[4 * TURNS_COUNT];
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.in_flight_count = COUNT_MAX;
    settings.timeout_ms = 1000;
    rig_t rig;
    rig_open_with (&rig, &settings, 1, 0);
    const request_t get = rig_about ("get");
    size_t first = 0, end = 0;
    uint64_t waited_us = 0;
    for (unsigned turn = 0; turn < TURNS_COUNT; turn++) {
        for (unsigned i = 0; i < 2; i++) {
            rig_ask (&rig, &get);
            if (drive_sent_count (&rig.drive, MESSAGE_roots) > 0)
                queue[end++].sent_us = rig.drive.now_us;
            if (drive_sent_count (&rig.drive, MESSAGE_read) > 0) {
                queue[end].request = rig.request;
                queue[end++].sent_us = rig.drive.now_us;
            }
        }
        rig.drive.now_us += EACH_US;
        for (; first < end && queue[first].request == 0; first++)
            rig_pong (&rig, 1, queue[first].sent_us, 0);
        cr_assert_lt (first, end, "the replica is never idle");
        rig.request = queue[first].request;
        waited_us = rig.drive.now_us - queue[first++].sent_us;
        rig_absent (&rig, 1);
    }
    cr_assert_lt (waited_us, 30 * MS, "a read waits for %u ms", (unsigned) (waited_us / MS));
    rig_close (&rig);
}
