/*  event_log.c - see event_log.h. */
#include "event_log.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "messages/codec.h"
#include "messages/memory.h"
#include "messages/pack.h"
#include "messages/skim.h"
#include "store/folder.h"

#define FILE_MODE 0640
constexpr uint64_t HEAD_BYTES = 12;
#define SIZE_AT 4u
#define CHECKSUM_AT 8u
/* Two files, and the head of an array, are within the limit of an answer. */
constexpr uint64_t FILE_BYTES = LIMIT_TIMELINE_BYTES / 2 - 16;

static const char s_magic[4] = {'C', 'W', 'e', 'v'};

struct event_log {
    char *folder;
    int file;      /* `new`; -1: it is not open */
    uint64_t size; /* of `file` */
};

/* ---- writing ---- */

event_log_t *event_log_new (const char *data)
{
    event_log_t *self = memory_new (1, sizeof *self);
    char path[PATH_MAX];
    snprintf (path, sizeof path, "%s/timeline", data);
    self->folder = memory_string (path);
    self->file = -1;
    return self;
}

static void s_close (event_log_t *self)
{
    if (self->file >= 0)
        close (self->file);
    self->file = -1;
}

void event_log_destroy (event_log_t **self_p)
{
    event_log_t *self = *self_p;
    if (!self)
        return;
    s_close (self);
    free (self->folder);
    free (self);
    *self_p = NULL;
}

static int s_open (event_log_t *self)
{
    char path[PATH_MAX];
    struct stat status;
    if (mkdir (self->folder, FOLDER_MODE) != 0 && errno != EEXIST)
        return -1;
    if (folder_path (self->folder, "new", path) != 0)
        return -1;
    self->file = open (path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, FILE_MODE);
    if (self->file < 0 || fstat (self->file, &status) != 0)
        return -1;
    self->size = (uint64_t) status.st_size;
    return 0;
}

/*  Opens a file that has room for `size` bytes. */
static int s_make_room (event_log_t *self, size_t size)
{
    if (self->file < 0 && s_open (self) != 0)
        return -1;
    if (self->size + size <= FILE_BYTES)
        return 0;
    char newer[PATH_MAX], older[PATH_MAX];
    if (folder_path (self->folder, "new", newer) != 0 ||
        folder_path (self->folder, "old", older) != 0)
        return -1;
    s_close (self);
    return rename (newer, older) == 0 ? s_open (self) : -1;
}

/*  The map with the topic in front of its fields; 0, or -1 when it is no map. */
static int s_join (bytes_t topic, bytes_t event, buffer_t *buffer)
{
    if (event.size > 0 && event.data[0] >> 4 == 8) {
        pack_map (buffer, (event.data[0] & 15u) + 1u);
        event = bytes_view (event.data + 1, event.size - 1);
    } else if (event.size > 2 && event.data[0] == 0xde) {
        pack_map (buffer, bytes_read_number (event.data + 1, 2) + 1);
        event = bytes_view (event.data + 3, event.size - 3);
    } else
        return -1;
    pack_text (buffer, bytes_text ("topic"));
    pack_text (buffer, topic);
    return buffer_append (buffer, event.data, event.size);
}

static int s_write (event_log_t *self, bytes_t record)
{
    if (s_make_room (self, record.size) != 0)
        return -1;
    ssize_t written = write (self->file, record.data, record.size);
    if (written == (ssize_t) record.size) {
        self->size += record.size;
        return 0;
    }
    int error = written < 0 ? errno : ENOSPC;
    s_close (self); /* a part of it may be there: the next open measures */
    errno = error;
    return -1;
}

int event_log_add (event_log_t *self, bytes_t topic, bytes_t event)
{
    uint8_t head[HEAD_BYTES] = {0};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_EVENT_BYTES + 2 * LIMIT_NAME_BYTES);
    buffer_append (&buffer, head, sizeof head);
    int result = s_join (topic, event, &buffer);
    if (result == 0) {
        size_t size = buffer.size - HEAD_BYTES;
        memcpy (buffer.data, s_magic, sizeof s_magic);
        bytes_write_number (buffer.data + SIZE_AT, size, 4);
        bytes_write_number (buffer.data + CHECKSUM_AT,
                            XXH3_64bits (buffer.data + HEAD_BYTES, size) & UINT32_MAX, 4);
        result = s_write (self, buffer_view (&buffer));
    } else
        errno = EINVAL;
    buffer_clear (&buffer);
    return result;
}

/* ---- reading ---- */

/*  Events that were found, the newest `limit` of them. */
typedef struct {
    uint64_t since_ms;
    uint32_t limit;
    bytes_t *items; /* views; event number i is at i % limit */
    uint64_t count; /* of all that were found */
} find_t;

/*  The content of a file, up to its bound; empty if there is no file. */
static bytes_t s_load (const event_log_t *self, const char *name)
{
    char *data = memory_resize (NULL, FILE_BYTES + 1, 1);
    ssize_t size = folder_load (self->folder, name, data, FILE_BYTES + 1);
    return bytes_own (data, size > 0 ? (size_t) size : 0);
}

/*  The event of the record at the beginning of `rest`; empty when there is no whole one. */
static bytes_t s_event (bytes_t rest)
{
    if (rest.size < HEAD_BYTES || memcmp (rest.data, s_magic, sizeof s_magic) != 0)
        return bytes_view (NULL, 0);
    uint64_t size = bytes_read_number (rest.data + SIZE_AT, 4);
    if (size > rest.size - HEAD_BYTES)
        return bytes_view (NULL, 0);
    bytes_t event = bytes_view (rest.data + HEAD_BYTES, size);
    uint64_t checksum = bytes_read_number (rest.data + CHECKSUM_AT, 4);
    bool whole = checksum == (XXH3_64bits (event.data, event.size) & UINT32_MAX) &&
                 skim_check (event, LIMIT_NESTING_DEPTH - 2, LIMIT_REQUEST_ITEMS) == NULL;
    return whole ? event : bytes_view (NULL, 0);
}

static void s_find (bytes_t rest, find_t *find)
{
    while (rest.size > 0) {
        bytes_t event = s_event (rest);
        size_t step = event.size > 0 ? HEAD_BYTES + event.size : 1;
        event_time_t moment;
        if (event.size > 0 && codec_decode (&event_time_schema, event, &moment, NULL) == 0 &&
            moment.time >= find->since_ms)
            find->items[find->count++ % find->limit] = event;
        rest = bytes_view (rest.data + step, rest.size - step);
        if (event.size == 0 && rest.size > 0) { /* damage: skip to the next magic */
            uint8_t *next = memmem (rest.data, rest.size, s_magic, sizeof s_magic);
            rest = next ? bytes_view (next, rest.size - (size_t) (next - rest.data))
                        : bytes_view (NULL, 0);
        }
    }
}

bytes_t event_log_read (const event_log_t *self, uint64_t since_ms, uint32_t limit)
{
    bytes_t files[] = {s_load (self, "old"), s_load (self, "new")};
    find_t find = {.since_ms = since_ms, .limit = limit};
    find.items = memory_new (limit, sizeof *find.items);
    s_find (files[0], &find);
    s_find (files[1], &find);
    uint64_t first = find.count > limit ? find.count - limit : 0;
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_TIMELINE_BYTES);
    pack_array (&buffer, find.count - first);
    for (uint64_t i = first; i < find.count; i++)
        buffer_append (&buffer, find.items[i % limit].data, find.items[i % limit].size);
    free (find.items);
    bytes_clear (&files[0]);
    bytes_clear (&files[1]);
    return buffer_take (&buffer);
}
