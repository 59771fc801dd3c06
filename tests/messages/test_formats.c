/*  test_formats.c - this version reads the bytes of earlier versions, and they can read its bytes.
 *  tests/formats/frames.c printed tests/formats/VERSION/frames.txt at each release. Only the last
 *  release keeps its messages there, and the others their stored records. All versions
 *  must write the states in tests/formats/states.txt with identical bytes.
 *
 *  Later versions may add fields at the end of a record. CONTRIBUTING.md says what to do when a
 *  test here fails.
 */
#include <criterion/criterion.h>
#include <glob.h>
#include <msgpack.h>
#include <stdio.h>

#include "items.h"

#include "messages/message.h"
#include "store/record.h"

constexpr uint64_t LINE_BYTES = 1 << 20;
#define MIN_LINES 5
#define MIN_STATES 20

static uint8_t s_digit (char digit)
{
    return (uint8_t) (digit <= '9' ? digit - '0' : digit - 'a' + 10);
}

static bytes_t s_bytes (const char *hex)
{
    size_t size = strspn (hex, "0123456789abcdef") / 2;
    uint8_t *data = memory_new (size, 1);
    for (size_t i = 0; i < size; i++)
        data[i] = (uint8_t) (s_digit (hex[2 * i]) << 4 | s_digit (hex[2 * i + 1]));
    return bytes_own (data, size);
}

/*  From the comma before fields that were added to the end of the record that it stands in. */
static const char *s_skip_added (const char *text)
{
    bool quoted = false;
    for (unsigned depth = 0; *text != '\0' && (quoted || depth > 0 || *text != '}'); text++) {
        if (*text == '"')
            quoted = !quoted;
        else if (!quoted)
            depth += (unsigned) (*text == '{') - (unsigned) (*text == '}');
    }
    return text;
}

/*  Whether a record still has its recorded meaning. */
static bool s_says (const char *text, const char *meant)
{
    for (; *meant != '\0'; text++, meant++) {
        if (*meant == '}' && *text == ',')
            text = s_skip_added (text);
        if (*text != *meant)
            return false;
    }
    return *text == '\0';
}

/*  The order of a map's pairs has no meaning. */
static bool s_holds_pairs (const msgpack_object_map *now, const msgpack_object_map *then)
{
    size_t held = 0;
    for (size_t i = 0; i < then->size; i++)
        for (size_t j = 0; j < now->size; j++)
            held += msgpack_object_equal (now->ptr[j].key, then->ptr[i].key) &&
                    msgpack_object_equal (now->ptr[j].val, then->ptr[i].val);
    return held == then->size && now->size == then->size;
}

/*  Whether an older reader gets the same values from `now` as from `then`. */
static bool s_holds (const msgpack_object *now, const msgpack_object *then)
{
    if (now->type == MSGPACK_OBJECT_MAP && then->type == MSGPACK_OBJECT_MAP)
        return s_holds_pairs (&now->via.map, &then->via.map);
    if (now->type != MSGPACK_OBJECT_ARRAY || then->type != MSGPACK_OBJECT_ARRAY)
        return msgpack_object_equal (*now, *then);
    bool holds = now->via.array.size >= then->via.array.size;
    for (size_t i = 0; holds && i < then->via.array.size; i++)
        holds = s_holds (&now->via.array.ptr[i], &then->via.array.ptr[i]);
    return holds;
}

static void s_check (const schema_t *schema, const void *item, bytes_t then, bytes_t now,
                     const char *meant)
{
    buffer_t text;
    buffer_init (&text, LINE_BYTES);
    codec_print (schema, item, &text);
    buffer_append (&text, "", 1);
    cr_assert (s_says ((const char *) text.data, meant), "it says\n%s\nand said\n%s", text.data,
               meant);
    buffer_clear (&text);
    msgpack_unpacked old, new;
    msgpack_unpacked_init (&old);
    msgpack_unpacked_init (&new);
    cr_assert_eq (msgpack_unpack_next (&old, (const char *) then.data, then.size, NULL),
                  MSGPACK_UNPACK_SUCCESS);
    cr_assert_eq (msgpack_unpack_next (&new, (const char *) now.data, now.size, NULL),
                  MSGPACK_UNPACK_SUCCESS);
    cr_assert (s_holds (&new.data, &old.data), "an older reader could not take today's %s",
               schema->name);
    msgpack_unpacked_destroy (&old);
    msgpack_unpacked_destroy (&new);
}

static void s_check_frame (const char *role, bytes_t frame, const char *meant)
{
    role_id_t to;
    const char *why;
    bytes_t bytes = bytes_copy (frame.data, frame.size);
    message_t *message = message_decode (&bytes, &to, &why);
    cr_assert_not_null (message, "%s: %s", meant, why);
    cr_assert_str_eq (role_name (message->from.role), role);
    cr_assert_eq (to, ROLE_REPLICA);
    cr_assert_eq (message->from.node, 300);
    cr_assert_eq (message->origin.cluster, 7);
    cr_assert_eq (message->origin.nonce, 70000);
    cr_assert_eq (message->origin.clock_ms, 5000000000);
    buffer_t again;
    buffer_init (&again, LINE_BYTES);
    cr_assert_eq (message_encode (message, to, &again), 0);
    s_check (message_schema (message->type), message_record (message), frame, buffer_view (&again),
             meant);
    buffer_clear (&again);
    message_destroy (&message);
}

/*  `same`: it is written as it was, to the byte. */
static void s_check_record (bytes_t bytes, const char *meant, bool same)
{
    const schema_t *schema = NULL;
    size_t length = strcspn (meant, " ");
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++)
        if (strncmp (items_schemas[i]->name, meant, length) == 0 &&
            items_schemas[i]->name[length] == '\0')
            schema = items_schemas[i];
    cr_assert_not_null (schema, "%s is gone", meant);
    void *item = memory_new (1, schema->size);
    const char *why;
    cr_assert_eq (codec_decode (schema, bytes, item, &why), 0, "%s: %s", meant, why);
    buffer_t again;
    buffer_init (&again, LINE_BYTES);
    cr_assert_eq (codec_encode (schema, item, &again), 0);
    s_check (schema, item, bytes, buffer_view (&again), meant);
    cr_assert (!same || bytes_equal (buffer_view (&again), bytes), "other bytes say: %s", meant);
    buffer_clear (&again);
    codec_clear (schema, item);
    free (item);
}

/*  Numbers that mean names: each has kept its own. */
static void s_check_names (const char *names, bool statuses)
{
    for (unsigned i = 0; *names != '\0'; i++) {
        const char *now = statuses ? status_name ((status_t) i) : result_name ((result_t) i);
        size_t length = strcspn (names, " ");
        cr_assert (strlen (now) == length && strncmp (now, names, length) == 0,
                   "%u was %.*s and is %s", i, (int) length, names, now);
        names += length + strspn (names + length, " ");
    }
}

static void s_check_line (char *line)
{
    char *rest = line + strcspn (line, " ");
    *rest++ = '\0';
    if (strcmp (line, "statuses") == 0 || strcmp (line, "results") == 0) {
        s_check_names (rest, *line == 's');
        return;
    }
    bytes_t bytes = s_bytes (rest);
    const char *meant = rest + strcspn (rest, " ") + 1;
    if (strcmp (line, "record") == 0)
        s_check_record (bytes, meant, false);
    else
        s_check_frame (line, bytes, meant);
    bytes_clear (&bytes);
}

Test (formats, what_former_versions_wrote_is_read)
{
    char pattern[1024];
    const char *source = getenv ("CARTWHEEL_SOURCE");
    snprintf (pattern, sizeof pattern, "%s/tests/formats/*/frames.txt", source ? source : ".");
    glob_t found;
    cr_assert_eq (glob (pattern, 0, NULL, &found), 0, "there is no %s", pattern);
    char *line = memory_new (LINE_BYTES, 1);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        FILE *file = fopen (found.gl_pathv[i], "r");
        cr_assert_not_null (file);
        size_t lines = 0;
        for (; fgets (line, LINE_BYTES, file) != NULL; lines++) {
            line[strcspn (line, "\n")] = '\0';
            s_check_line (line);
        }
        cr_assert_gt (lines, MIN_LINES, "%s", found.gl_pathv[i]);
        fclose (file);
    }
    free (line);
    globfree (&found);
}

/*  A record on disk holds an object: this is what the rest of the line is about. */
static bytes_t s_stored (bytes_t bytes)
{
    stored_t record;
    const char *why;
    buffer_t again;
    buffer_init (&again, LINE_BYTES);
    cr_assert_eq (record_decode (bytes, &record, &why), 0, "%s", why);
    cr_assert_eq (record_encode (&record, &again), 0);
    cr_assert (bytes_equal (buffer_view (&again), bytes), "the header has changed");
    buffer_clear (&again);
    return record.object;
}

/*  Replicas compare states by the hashes of their bytes. If two versions encoded a state
 *  differently, they would repair each other for ever. */
Test (formats, states_keep_their_bytes)
{
    char path[1024], *line = memory_new (LINE_BYTES, 1);
    const char *source = getenv ("CARTWHEEL_SOURCE");
    snprintf (path, sizeof path, "%s/tests/formats/states.txt", source ? source : ".");
    FILE *file = fopen (path, "r");
    cr_assert_not_null (file, "there is no %s", path);
    size_t lines = 0;
    for (; fgets (line, LINE_BYTES, file) != NULL; lines++) {
        line[strcspn (line, "\n")] = '\0';
        const char *hex = line + strcspn (line, " ") + 1;
        const char *meant = hex + strcspn (hex, " ") + 1;
        bytes_t bytes = s_bytes (hex);
        bytes_t now = strncmp (line, "stored ", 7) == 0 ? s_stored (bytes) : bytes;
        s_check_record (now, meant, true);
        bytes_clear (&bytes);
    }
    cr_assert_gt (lines, MIN_STATES);
    fclose (file);
    free (line);
}

Test (formats, other_meanings_are_seen)
{
    cr_assert (s_says ("a {b: 1, c: c {d: \"}\", e: 2}, f: 3}", "a {b: 1, c: c {d: \"}\"}}"));
    cr_assert (s_says ("a {b: 1}", "a {b: 1}"));
    cr_assert_not (s_says ("a {b: 1, c: 2}", "a {c: 2, b: 1}"));
    cr_assert_not (s_says ("a {b: 1}", "a {b: 1, c: 2}"));
    cr_assert_not (s_says ("a {b: 1}", "a {b: 2}"));
}
