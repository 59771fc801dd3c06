/*  test_endpoint.c - parsing and validation of endpoints and their hosts, and their equality. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "messages/endpoint.h"

#define COUNT(list) (sizeof (list) / sizeof *(list))

typedef struct {
    const char *text;
    const char *host; /* NULL: it is no endpoint */
    uint16_t port;
    const char *judged; /* NULL: the host is good too; else a word of why not */
} example_t;

static const example_t s_examples[] = {
    {"tcp://127.0.0.1:7101", "127.0.0.1", 7101, NULL},
    {"tcp://[::1]:65535", "::1", 65535, NULL},
    {"tcp://node-c.example.:1", "node-c.example.", 1, NULL},
    /* A resolver may know what to do with these, and a configuration is to be clear. */
    {"tcp://127.1:7101", "127.1", 7101, "neither an address nor a name"},
    {"tcp://[fe80::1%eth0]:7101", "fe80::1%eth0", 7101, "no IPv6 address"},
    {"tcp://a:07101", "a", 7101, "1 to 65535"},
    {"", NULL, 0, "form"},
    {"tcp://", NULL, 0, "form"},
    {"tcp://host", NULL, 0, "form"},
    {"tcp://host:", NULL, 0, "port"},
    {"tcp://:1", NULL, 0, "form"},
    {"tcp://[]:1", NULL, 0, "no IPv6 address"},
    {"tcp://[:1", NULL, 0, "form"},
    {"tcp://[a]:1", NULL, 0, "no IPv6 address"},
    {"tcp://::1:1", NULL, 0, "without brackets"},
    {"tcp://host:0", NULL, 0, "port 0"},
    {"tcp://host:65536", NULL, 0, "1 to 65535"},
    {"tcp://host:99999999999999999999", NULL, 0, "1 to 65535"},
    {"tcp://host:1x", NULL, 0, "end with a port"},
    {"tcp://host:*", NULL, 0, "wildcard"},
    {"tcp://*:1", NULL, 0, "wildcard"},
    {"tcp://eth0;10.0.0.1:1", NULL, 0, "form"},
    {"tcp://a b:1", NULL, 0, "form"},
    {"tcp://a/b:1", NULL, 0, "form"},
    {"udp://host:1", NULL, 0, "form"},
    {"TCP://host:1", NULL, 0, "form"},
};

Test (endpoint, is_taken_apart_and_judged)
{
    for (size_t i = 0; i < COUNT (s_examples); i++) {
        const example_t *one = &s_examples[i];
        bytes_t host;
        uint16_t port = 0;
        endpoint_t endpoint;
        const char *wrong = endpoint_split (bytes_text (one->text), &host, &port);
        cr_expect_eq (wrong == NULL, one->host != NULL, "%s: %s", one->text, wrong);
        if (!wrong && one->host) {
            cr_expect (bytes_equal (host, bytes_text (one->host)), "%s", one->text);
            cr_expect_eq (port, one->port, "%s", one->text);
        }
        wrong = endpoint_parse (one->text, &endpoint);
        cr_expect_eq (wrong == NULL, one->judged == NULL, "%s: %s", one->text, wrong);
        if (wrong && one->judged)
            cr_expect_not_null (strstr (wrong, one->judged), "%s: %s", one->text, wrong);
        if (!wrong && one->host) {
            cr_expect_str_eq (endpoint.host, one->host);
            cr_expect_eq (endpoint.port, one->port);
        }
    }
}

Test (endpoint, is_written_as_it_was)
{
    char text[ENDPOINT_TEXT_BYTES], longest[2 * LIMIT_ENDPOINT_BYTES];
    for (size_t i = 0; i < 3; i++) {
        endpoint_write (text, bytes_text (s_examples[i].host), s_examples[i].port);
        cr_expect_str_eq (text, s_examples[i].text);
    }
    memset (longest, ':', sizeof longest);
    endpoint_write (text, bytes_view ((uint8_t *) longest, sizeof longest), UINT16_MAX);
    cr_expect_str_eq (text + strlen (text) - 7, "]:65535", "%s", text);
}

static endpoint_t s_read (const char *text)
{
    endpoint_t endpoint;
    cr_assert_null (endpoint_parse (text, &endpoint), "%s", text);
    return endpoint;
}

Test (endpoint, some_are_the_same_place_and_some_cannot_both_be_bound)
{
    static const struct {
        const char *one, *other;
        bool same, clash;
    } pairs[] = {{"tcp://Node1.example:1", "tcp://node1.example.:1", true, true},
                 {"tcp://[::1]:1", "tcp://[0:0::1]:1", true, true},
                 {"tcp://127.0.0.1:1", "tcp://127.0.0.1:2", false, false},
                 {"tcp://0.0.0.0:1", "tcp://127.0.0.1:1", false, true},
                 {"tcp://[::]:1", "tcp://node1:1", false, true},
                 {"tcp://10.0.0.1:1", "tcp://node1:1", false, false}};
    for (size_t i = 0; i < COUNT (pairs); i++) {
        endpoint_t one = s_read (pairs[i].one), other = s_read (pairs[i].other);
        cr_expect_eq (endpoint_same (&one, &other), pairs[i].same, "%s", pairs[i].one);
        cr_expect_eq (endpoint_clash (&one, &other), pairs[i].clash, "%s", pairs[i].one);
        cr_expect_eq (endpoint_clash (&other, &one), pairs[i].clash, "%s", pairs[i].one);
    }
}

Test (endpoint, shelter_is_what_no_stranger_reaches)
{
    static const char *const sheltered[] = {
        "127.0.0.9", "10.1.2.3",  "172.31.0.1", "192.168.0.1",
        "[::1]",     "[fe80::1]", "[fd00::1]",  "[::ffff:10.0.0.1]"};
    static const char *const open[] = {"8.8.8.8", "172.32.0.1", "[2001:db8::1]", "localhost",
                                       "0.0.0.0"};
    char text[64];
    for (size_t i = 0; i < COUNT (sheltered); i++) {
        snprintf (text, sizeof text, "tcp://%s:1", sheltered[i]);
        endpoint_t endpoint = s_read (text);
        cr_expect (endpoint_is_private (&endpoint), "%s", text);
    }
    for (size_t i = 0; i < COUNT (open); i++) {
        snprintf (text, sizeof text, "tcp://%s:1", open[i]);
        endpoint_t endpoint = s_read (text);
        cr_expect_not (endpoint_is_private (&endpoint), "%s", text);
    }
}
