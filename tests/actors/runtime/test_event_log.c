/*  test_event_log.c - events on disk: kept over the process, bounded, and read past damage. */
#include "toys.h"

#include "actors/runtime/event_log.h"
#include "messages/codec.h"
#include "messages/skim.h"
#include "tests/store/folder.h"
#include "store/folder.h"

/*  An event of the topic `log`; its message is `size` bytes long. */
static void s_add (event_log_t *event_log, uint64_t time_ms, size_t size)
{
    char *text = memory_new (size + 1, 1);
    memset (text, 'x', size);
    log_event_t event = {.has = 0};
    GIVE (log_event, &event, node, bytes_text ("node1"));
    GIVE (log_event, &event, time, time_ms);
    GIVE (log_event, &event, message, bytes_text (text));
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_EVENT_BYTES);
    cr_assert_eq (codec_encode (&log_event_schema, &event, &buffer), 0);
    cr_assert_eq (event_log_add (event_log, bytes_text ("log"), buffer_view (&buffer)), 0);
    buffer_clear (&buffer);
    free (text);
}

/*  Reads the times of at most 64 events, and returns the number of events. */
static size_t s_times (const event_log_t *event_log, uint64_t since_ms, uint32_t limit,
                       uint64_t times[64])
{
    bytes_t events = event_log_read (event_log, since_ms, limit);
    cr_assert_leq (events.size, LIMIT_TIMELINE_BYTES);
    /* A client can decode a reply with these events. */
    events_reply_t reply = {0}, read;
    GIVE (events_reply, &reply, events, bytes_lend (events));
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&events_reply_schema, &reply, &buffer), 0);
    const char *why = NULL;
    cr_assert_eq (codec_decode (&events_reply_schema, buffer_view (&buffer), &read, &why), 0, "%s",
                  why);
    codec_clear (&events_reply_schema, &read);
    buffer_clear (&buffer);
    uint8_t head = events.data[0];
    size_t count = head >> 4 == 9 ? head & 15u : bytes_read_number (events.data + 1, 2);
    size_t at = head >> 4 == 9 ? 1 : 3;
    for (size_t i = 0; i < count && i < 64; i++) {
        event_time_t moment;
        size_t size = skim_value (events, at);
        bytes_t event = bytes_view (events.data + at, size);
        cr_assert_eq (codec_decode (&event_time_schema, event, &moment, NULL), 0);
        cr_assert_not_null (memmem (event.data, event.size, "\xa5topic\xa3log", 10));
        times[i] = moment.time;
        at += size;
    }
    bytes_clear (&events);
    return count;
}

Test (event_log, it_outlives_the_process)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    uint64_t times[64];
    event_log_t *event_log = event_log_new (folder);
    cr_assert_eq (s_times (event_log, 0, 10, times), 0, "nothing is there yet");
    for (uint64_t i = 1; i <= 5; i++)
        s_add (event_log, i, 10);
    event_log_destroy (&event_log);
    event_log = event_log_new (folder);
    s_add (event_log, 6, 10);
    cr_assert_eq (s_times (event_log, 0, 10, times), 6);
    for (uint64_t i = 0; i < 6; i++)
        cr_assert_eq (times[i], i + 1);
    cr_assert_eq (s_times (event_log, 4, 10, times), 3, "from a time on");
    cr_assert_eq (times[0], 4);
    cr_assert_eq (s_times (event_log, 0, 2, times), 2, "the newest ones");
    cr_assert_eq (times[0], 5);
    event_log_destroy (&event_log);
    folder_remove (folder);
}

Test (event_log, it_is_bounded)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    uint64_t times[64];
    event_log_t *event_log = event_log_new (folder);
    for (uint64_t i = 1; i <= 10000; i++)
        s_add (event_log, i, 1000);
    cr_assert_leq (folder_usage (folder).bytes, LIMIT_TIMELINE_BYTES + 65536);
    size_t count = s_times (event_log, 0, 10000, times);
    cr_assert_gt (count, LIMIT_TIMELINE_BYTES / 2 / 1100, "half of it at least is full");
    cr_assert_eq (times[0], 10001 - count, "the newest ones, without a gap");
    event_log_destroy (&event_log);
    folder_remove (folder);
}

Test (event_log, damage_costs_what_is_damaged)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    uint64_t times[64];
    event_log_t *event_log = event_log_new (folder);
    for (uint64_t i = 1; i <= 10; i++)
        s_add (event_log, i, 100);
    size_t size;
    uint8_t *data = folder_read (folder, "timeline/new", &size);
    size_t record = size / 10;
    data[3 * record + 60] ^= 1;                             /* in the fourth event */
    data[6 * record + 5] = 0xff;                            /* the seventh one's size */
    folder_write (folder, "timeline/new", data, size - 20); /* the last one is torn */
    free (data);
    s_add (event_log, 11, 100);
    const uint64_t left[] = {1, 2, 3, 5, 6, 8, 9, 11};
    cr_assert_eq (s_times (event_log, 0, 64, times), 8);
    cr_assert_eq (memcmp (times, left, sizeof left), 0);
    event_log_destroy (&event_log);
    folder_remove (folder);
}

Test (event_log, a_disk_that_refuses_is_told)
{
    char folder[FOLDER_PATH_BYTES];
    folder_make (folder);
    folder_write (folder, "timeline", "a file", 6);
    event_log_t *event_log = event_log_new (folder);
    cr_assert_eq (event_log_add (event_log, bytes_text ("log"), bytes_text ("\x80")), -1);
    cr_assert_eq (event_log_add (event_log, bytes_text ("log"), bytes_text ("no map")), -1);
    event_log_destroy (&event_log);
    folder_remove (folder);
}
