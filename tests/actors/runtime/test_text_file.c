/*  test_text_file.c - configurations as editors save them: with a byte order mark, in UTF-16,
 *  with other line ends.
 */
#include "actors/runtime/config/config.h"
#include "messages/text_file.h"
#include "tests/store/folder.h"

#define TEXT                                                               \
    "node\n    name = K\xc3\xbc\xf0\x9f\x9b\x92\n    data = data\n"        \
    "listen\n    client = tcp://127.0.0.1:7101\n"                          \
    "    peer = tcp://127.0.0.1:7102\n    gossip = tcp://127.0.0.1:7103\n" \
    "cluster\n    name = demo\n"
constexpr uint64_t TEXT_BYTES = 4096;

/*  Loads a configuration from bytes. On a mistake, returns NULL and writes to `said`. */
static config_t *s_load (const void *data, size_t size, buffer_t *said)
{
    char folder[FOLDER_PATH_BYTES], path[FOLDER_PATH_BYTES + 16];
    folder_make (folder);
    folder_write (folder, "t.cfg", data, size);
    snprintf (path, sizeof path, "%s/t.cfg", folder);
    buffer_init (said, 65536);
    config_t *config = config_load (path, NULL, 0, said);
    folder_remove (folder);
    return config;
}

/*  `save` encodes a text and returns its size. The encoded configuration must load, and a mistake
 *  in line 10 must be reported for that line. */
static void s_check (size_t (*save) (const char *text, uint8_t *data))
{
    uint8_t data[TEXT_BYTES];
    buffer_t said;
    config_t *config = s_load (data, save (TEXT, data), &said);
    cr_assert_not_null (config, "%.*s", (int) said.size, (const char *) said.data);
    cr_assert_str_eq (config->settings.name, "K\xc3\xbc\xf0\x9f\x9b\x92");
    cr_assert_str_eq (config->settings.cluster, "demo");
    config_destroy (&config);
    buffer_clear (&said);
    cr_assert_null (s_load (data, save (TEXT "    n = 9\n", data), &said));
    cr_assert (buffer_append (&said, "", 1) == 0 &&
                   strstr ((const char *) said.data, ":10: cluster/n: "),
               "%s", (const char *) said.data);
    buffer_clear (&said);
}

static size_t s_with_mark (const char *text, uint8_t *data)
{
    return (size_t) snprintf ((char *) data, TEXT_BYTES, "\xef\xbb\xbf%s", text);
}

/*  As UTF-16, whose lower byte is at `low` of each two. */
static size_t s_widen (const char *text, uint8_t *data, size_t low, bool mark)
{
    size_t size = 0;
    const uint8_t *from = (const uint8_t *) text;
    uint16_t units[TEXT_BYTES / 2];
    if (mark)
        units[size++] = 0xfeff;
    while (*from)
        if (*from < 0x80)
            units[size++] = *from++;
        else if (*from == 0xc3) {
            units[size++] = 0xfc;
            from += 2;
        } else {
            units[size++] = 0xd83d;
            units[size++] = 0xded2;
            from += 4;
        }
    for (size_t i = 0; i < size; i++) {
        data[2 * i + low] = (uint8_t) units[i];
        data[2 * i + 1 - low] = (uint8_t) (units[i] >> 8);
    }
    return 2 * size;
}

static size_t s_little (const char *text, uint8_t *data)
{
    return s_widen (text, data, 0, true);
}

static size_t s_big (const char *text, uint8_t *data)
{
    return s_widen (text, data, 1, true);
}

static size_t s_little_bare (const char *text, uint8_t *data)
{
    return s_widen (text, data, 0, false);
}

static size_t s_big_bare (const char *text, uint8_t *data)
{
    return s_widen (text, data, 1, false);
}

static size_t s_returns (const char *text, uint8_t *data)
{
    size_t size = strlen (text);
    for (size_t i = 0; i < size; i++)
        data[i] = text[i] == '\n' ? '\r' : (uint8_t) text[i];
    return size;
}

Test (text_file, a_mark_stands_in_front)
{
    s_check (s_with_mark);
}

Test (text_file, it_is_in_utf16)
{
    s_check (s_little);
    s_check (s_big);
    s_check (s_little_bare);
    s_check (s_big_bare);
}

Test (text_file, lines_end_with_a_carriage_return_alone)
{
    s_check (s_returns);
}

Test (text_file, half_a_pair_does_not_end_the_text)
{
    static const char file[] = "a\0\x3d\xd8z\0\xd2\xde\x3d\xd8";
    bytes_t text = text_file_normalize (bytes_view (file, sizeof file - 1));
    cr_assert (bytes_equal (text, bytes_text ("a\xef\xbf\xbdz\xef\xbf\xbd\xef\xbf\xbd")));
    bytes_clear (&text);
}
