/*  test_log.c - a log entry is one line, whatever its content. */
#include <criterion/criterion.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "actors/runtime/system/log.h"

typedef struct {
    log_t log;
    int reader;
} rig_t;

static rig_t s_rig (level_t level)
{
    int ends[2];
    cr_assert_eq (pipe (ends), 0);
    rig_t rig = {.reader = ends[0]};
    log_init (&rig.log, "node1", level);
    rig.log.fd = ends[1];
    return rig;
}

static void s_read (rig_t *rig, char *text, size_t size)
{
    close (rig->log.fd);
    ssize_t got = read (rig->reader, text, size - 1);
    cr_assert_geq (got, 0);
    text[got] = '\0';
    close (rig->reader);
}

Test (log, a_line_has_time_level_node_thread_and_message)
{
    rig_t rig = s_rig (LEVEL_NOTICE);
    log_write (&rig.log, "replica", LEVEL_WARNING, "the \"disk\" is full \\");
    char text[512];
    s_read (&rig, text, sizeof text);
    int length = 0;
    cr_assert_eq (
        sscanf (text, "time=%*4d-%*2d-%*2dT%*2d:%*2d:%*2d.%*3dZ level=warning%n", &length), 0);
    cr_assert_str_eq (text + length,
                      " node=\"node1\" thread=replica message=\"the \\\"disk\\\" is full \\\\\"\n");
}

Test (log, lines_without_room_are_dropped_and_counted)
{
    rig_t rig = s_rig (LEVEL_NOTICE);
    char text[4096] = "";
    while (poll (&(struct pollfd){.fd = rig.log.fd, .events = POLLOUT}, 1, 0) > 0)
        cr_assert_gt (write (rig.log.fd, text, sizeof text), 0);
    for (int i = 0; i < 1000; i++)
        log_write (&rig.log, "replica", LEVEL_NOTICE, "lost");
    while (poll (&(struct pollfd){.fd = rig.reader, .events = POLLIN}, 1, 0) > 0)
        cr_assert_gt (read (rig.reader, text, sizeof text), 0);
    log_write (&rig.log, "replica", LEVEL_NOTICE, "kept");
    s_read (&rig, text, sizeof text);
    cr_assert (strstr (text, "1000 lines of the log were dropped") && strstr (text, "kept"));
}

Test (log, less_urgent_lines_are_not_written)
{
    rig_t rig = s_rig (LEVEL_WARNING);
    log_write (&rig.log, "replica", LEVEL_NOTICE, "hello");
    char text[64];
    s_read (&rig, text, sizeof text);
    cr_assert_str_eq (text, "");
}

Test (log, control_characters_and_length_are_bounded)
{
    rig_t rig = s_rig (LEVEL_NOTICE);
    char long_text[4 * LIMIT_SENTENCE_BYTES];
    memset (long_text, 'x', sizeof long_text);
    long_text[sizeof long_text - 1] = '\0';
    memcpy (long_text, "a\nb\033[2Jc\x7f", 9);
    log_write (&rig.log, "replica", LEVEL_ERROR, long_text);
    char text[8 * LIMIT_SENTENCE_BYTES];
    s_read (&rig, text, sizeof text);
    cr_assert_eq (strchr (text, '\n'), text + strlen (text) - 1);
    cr_assert_null (strchr (text, '\033'));
    cr_assert_not_null (strstr (text, "a\\\\x0ab\\\\x1b[2Jc\\\\x7fx"));
    cr_assert_lt (strlen (text), LIMIT_SENTENCE_BYTES + 200);
}

/*  A name may have U+009B, which a terminal takes for ESC [, or U+202E, which reverses the text. */
Test (log, names_are_escaped_also_beyond_ascii)
{
    rig_t rig = s_rig (LEVEL_NOTICE);
    snprintf (rig.log.node, sizeof rig.log.node, "é\xc2\x9b");
    log_write (&rig.log, "main", LEVEL_NOTICE, "cluster \xe2\x80\xae\xff");
    char text[512];
    s_read (&rig, text, sizeof text);
    cr_assert_str_eq (strstr (text, "node="), "node=\"é\\\\xc2\\\\x9b\" thread=main "
                                              "message=\"cluster \\\\xe2\\\\x80\\\\xae\\\\xff\"\n");
}

Test (log, a_printed_name_adds_no_line_and_no_control_character)
{
    rig_t rig = s_rig (LEVEL_NOTICE);
    int saved = dup (STDERR_FILENO);
    dup2 (rig.log.fd, STDERR_FILENO);
    log_print ("node %s\n", "a\nb\xc2\x9b");
    log_print ("two\nlines %s\n", "\033");
    dup2 (saved, STDERR_FILENO);
    close (saved);
    char text[512];
    s_read (&rig, text, sizeof text);
    cr_assert_str_eq (text, "node a\\x0ab\\xc2\\x9b\ntwo\nlines \\x1b\n");
}

Test (log, the_event_is_the_line)
{
    log_t log;
    log_init (&log, "node1", LEVEL_DEBUG);
    bytes_t event = log_event (&log, LEVEL_NOTICE, "ready");
    log_event_t read;
    cr_assert_eq (codec_decode (&log_event_schema, event, &read, NULL), 0);
    cr_assert (bytes_equal (read.node, bytes_text ("node1")));
    cr_assert (bytes_equal (read.level, bytes_text ("notice")));
    cr_assert (bytes_equal (read.message, bytes_text ("ready")));
    cr_assert_gt (read.time, 1600000000000u);
    codec_clear (&log_event_schema, &read);
    bytes_clear (&event);
}

Test (log, the_stream_carries_what_the_log_says_from_notice_on)
{
    log_t log;
    log_init (&log, "node1", LEVEL_DEBUG);
    cr_assert_eq (log_event (&log, LEVEL_INFO, "x").size, 0);
    log_init (&log, "node1", LEVEL_ERROR);
    cr_assert_eq (log_event (&log, LEVEL_NOTICE, "x").size, 0);
}
