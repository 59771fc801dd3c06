/*  test_monitor.c - the monitor, stepped by the test: published events and figures of the host. */
#include "toys.h"

#include <sys/socket.h>
#include <sys/un.h>

#include "actors/runtime/helpers.h"
#include "tests/store/folder.h"

typedef struct {
    settings_t settings;
    helper_setup_t setup;
    endpoint_text_t endpoint;
    char folder[FOLDER_PATH_BYTES];
    void *core;
    effects_t effects;
    uint64_t now_us;
} rig_t;

static void s_init (rig_t *rig, bool stream)
{
    memset (rig, 0, sizeof *rig);
    rig->endpoint = loopback_endpoint ();
    rig->settings.monitor_ms = 1000;
    rig->setup.setup.settings = &rig->settings;
    folder_make (rig->folder);
    rig->setup.folder = rig->folder;
    rig->setup.listen =
        (listen_t){.setting = "listen/monitor", .endpoint = stream ? rig->endpoint.text : ""};
    rig->now_us = 1000000;
    rig->core = monitor_role.create (&rig->setup.setup);
    effects_init (&rig->effects);
}

static void s_clear (rig_t *rig)
{
    monitor_role.destroy (&rig->core);
    effects_clear (&rig->effects);
    folder_remove (rig->folder);
}

static void s_step (rig_t *rig, event_kind_t kind)
{
    effects_reset (&rig->effects);
    event_t event = {.kind = kind, .now_us = rig->now_us};
    monitor_role.step (rig->core, &event, &rig->effects);
}

static void s_notice (rig_t *rig, const char *topic, const char *text)
{
    effects_reset (&rig->effects);
    message_t *message = message_new (MESSAGE_publish);
    message->publish.topic = bytes_text (topic);
    message->publish.event = bytes_text (text);
    event_t event = {.kind = EVENT_MESSAGE, .now_us = rig->now_us, .message = message};
    monitor_role.step (rig->core, &event, &rig->effects);
    message_destroy (&message);
}

Test (monitor, notices_are_published_as_topic_and_event)
{
    rig_t rig;
    s_init (&rig, true);
    s_step (&rig, EVENT_START);
    zsock_t *subscriber = zsock_new (ZMQ_SUB);
    zsock_set_subscribe (subscriber, "lo");
    zmq_connect (zsock_resolve (subscriber), rig.endpoint.text);
    AWAIT ((s_notice (&rig, "stats", "unwanted"), s_notice (&rig, "log", "wanted"),
            toys_readable (zsock_resolve (subscriber), 10)));
    char *topic = NULL;
    char *event = NULL;
    cr_assert_eq (zstr_recvx (subscriber, &topic, &event, NULL), 2);
    cr_assert_str_eq (topic, "log");
    cr_assert_str_eq (event, "wanted");
    zstr_free (&topic);
    zstr_free (&event);
    zsock_destroy (&subscriber);
    s_clear (&rig);
}

Test (monitor, the_machine_is_told_at_once_and_each_interval)
{
    rig_t rig;
    s_init (&rig, false);
    for (int i = 0; i < 2; i++, rig.now_us += 1000000) {
        s_step (&rig, i == 0 ? EVENT_START : EVENT_TICK);
        cr_assert_eq (rig.effects.wake_us, rig.now_us + 1000000);
        cr_assert_eq (rig.effects.count, 2);
        unsigned takers = 0;
        for (size_t j = 0; j < 2; j++) {
            const effect_t *effect = &rig.effects.items[j];
            takers |= 1u << effect->to.role;
            cr_assert_eq (effect->message->type, MESSAGE_host_stats);
            cr_assert_gt (effect->message->host_stats.rss, 0);
            cr_assert_gt (effect->message->host_stats.disk_free, 0);
        }
        cr_assert_eq (takers, 1u << ROLE_COORDINATOR | 1u << ROLE_REPLICA);
        s_notice (&rig, "log", "\x80"); /* without a stream, nothing is published */
        cr_assert_eq (rig.effects.count, 0);
    }
    s_clear (&rig);
}

Test (monitor, what_was_moved_aside_is_measured)
{
    rig_t rig;
    s_init (&rig, false);
    char path[FOLDER_PATH_BYTES + 32];
    snprintf (path, sizeof path, "%s/aside-1", rig.folder);
    cr_assert_eq (mkdir (path, 0700), 0);
    folder_write (path, "data.db", (const uint8_t *) rig.folder, sizeof rig.folder);
    s_step (&rig, EVENT_START);
    cr_assert_gt (rig.effects.items[0].message->host_stats.aside, 0);
    effects_reset (&rig.effects);
    folder_remove (path);
    rig.now_us += 1000000;
    s_step (&rig, EVENT_TICK);
    cr_assert_eq (rig.effects.items[0].message->host_stats.aside, 0);
    s_clear (&rig);
}

Test (monitor, a_taken_port_halts)
{
    rig_t rig;
    s_init (&rig, true);
    zsock_t *other = zsock_new (ZMQ_PUB);
    cr_assert_eq (zmq_bind (zsock_resolve (other), rig.endpoint.text), 0);
    s_step (&rig, EVENT_START);
    cr_assert_eq (rig.effects.items[0].kind, EFFECT_HALT);
    cr_assert_not_null (strstr (rig.effects.items[0].text, "listen/monitor: cannot bind"));
    zsock_destroy (&other);
    s_clear (&rig);
}

#ifdef HAVE_SYSTEMD

/*  Whether the service manager was told this since the last call. */
static bool s_told (int manager, const char *word)
{
    char text[4096];
    bool told = false;
    for (ssize_t size; (size = recv (manager, text, sizeof text - 1, MSG_DONTWAIT)) > 0;) {
        text[size] = '\0';
        told = told || strstr (text, word) != NULL;
    }
    return told;
}

Test (monitor, the_watchdog_hears_of_a_node_that_works)
{
    rig_t rig;
    /* An abstract name avoids the limit on path length. NOTIFY_SOCKET has `@` for its NUL. */
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    char name[64];
    int size = snprintf (name, sizeof name, "@cartwheel-test-%d", (int) getpid ());
    memcpy (address.sun_path + 1, name + 1, (size_t) size - 1);
    socklen_t length = (socklen_t) (offsetof (struct sockaddr_un, sun_path) + (size_t) size);
    int manager = socket (AF_UNIX, SOCK_DGRAM, 0);
    cr_assert_eq (bind (manager, (struct sockaddr *) &address, length), 0);
    setenv ("NOTIFY_SOCKET", name, 1);
    setenv ("WATCHDOG_USEC", "60000000", 1);
    s_init (&rig, false);
    s_step (&rig, EVENT_START);
    for (int i = 0; i < 60; i++, rig.now_us += 1000000) {
        s_notice (&rig, "stats", "\x80");
        s_step (&rig, EVENT_TICK);
        cr_assert (s_told (manager, "WATCHDOG=1"), "second %d", i);
    }
    /* The other actors are stalled; the monitor keeps running. */
    for (int i = 0; i < 14; i++, rig.now_us += 1000000) {
        s_step (&rig, EVENT_TICK);
        s_told (manager, ""); /* a full socket would hold the monitor */
    }
    for (int i = 0; i < 60; i++, rig.now_us += 1000000) {
        s_step (&rig, EVENT_TICK);
        cr_assert_not (s_told (manager, "WATCHDOG=1"), "after %d seconds of silence", 14 + i);
    }
    s_notice (&rig, "stats", "\x80");
    s_step (&rig, EVENT_TICK);
    cr_assert (s_told (manager, "WATCHDOG=1"), "they go on");
    s_clear (&rig);
    close (manager);
}

#endif
