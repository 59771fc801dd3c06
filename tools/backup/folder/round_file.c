/*  round_file.c - see round_file.h. */
#include "round_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include "tools/backup/shared/prefix_list.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"

#define ROUNDS_FORMAT "%012" PRIu64 "-%012" PRIu64

/*  A chunk is a head, a body and the body's checksum. These are the offsets in the head. */
enum { HEAD_KIND = 3, HEAD_SIZE = 4, HEAD_NUMBER = 8, HEAD_CHECK = 12, HEAD_BYTES = 16 };
enum { CHUNK_RECORDS = 'r', CHUNK_TAIL = 't' };
constexpr uint64_t CHECK_BYTES = 8;
constexpr uint64_t NUMBER_BYTES = 4;

/*  A record is a head, the key and the data. */
enum { RECORD_KEY_SIZE = 1, RECORD_DATA_SIZE = 3, RECORD_HEAD_BYTES = 7 };
enum { RECORD_STATE, RECORD_DIFF };

/*  Larger chunks compress better, and lose more. So chunks grow with their file: each may have one
 *  record for so many before it, within these bounds. */
#define CHUNK_SHARE 32u
#define CHUNK_MIN_RECORDS 16u
#define CHUNK_MAX_RECORDS 256u
/* A chunk ends with the record that reaches this size. */
constexpr uint64_t CHUNK_FULL_BYTES = 65'536;
constexpr uint64_t CHUNK_MAX_BYTES = LIMIT_STATE_BYTES + 2 * CHUNK_FULL_BYTES;
constexpr int64_t SEARCH_BYTES = 4096; /* A search for the next chunk reads so much at a time. */

static const char s_damaged[] = "is damaged";
static const char s_short[] = "is cut short or damaged";
static const char s_newer[] = "was written by a newer version of cartwheel; use that one";

/* ---- names ---- */

void round_file_name (char name[ROUND_FILE_NAME_BYTES], uint64_t history,
                      const backup_rounds_t *rounds)
{
    if (history == 0)
        snprintf (name, ROUND_FILE_NAME_BYTES, ROUNDS_FORMAT, rounds->first, rounds->last);
    else
        snprintf (name, ROUND_FILE_NAME_BYTES, "%016" PRIx64 "-" ROUNDS_FORMAT "-%016" PRIx64,
                  history, rounds->first, rounds->last, rounds->id);
}

/*  Reads a number, and skips the character behind it. */
static uint64_t s_parse_number (const char **text, int base)
{
    char *end;
    uint64_t number = strtoull (*text, &end, base);
    *text = *end ? end + 1 : end;
    return number;
}

bool round_file_parse_name (const char *name, uint64_t *history, backup_rounds_t *rounds)
{
    char printed[ROUND_FILE_NAME_BYTES];
    const char *rest = name;
    *history = strchr (name, '-') == strrchr (name, '-') ? 0 : s_parse_number (&rest, 16);
    rounds->first = s_parse_number (&rest, 10);
    rounds->last = s_parse_number (&rest, 10);
    rounds->id = s_parse_number (&rest, 16);
    round_file_name (printed, *history, rounds);
    return !strcmp (printed, name) && rounds->first > 0 && rounds->first <= rounds->last &&
           rounds->last < INT64_MAX;
}

/* ---- checksums ---- */

/*  The seed keeps a chunk of another file from passing, also one that is part of a value. */
static uint64_t s_seed (const backup_rounds_t *rounds)
{
    return rounds->id + rounds->first;
}

/*  The lower half of this hash checks the head. All of it seeds the checksum of the body. */
static uint64_t s_hash_head (const uint8_t *head, uint64_t seed)
{
    return XXH3_64bits_withSeed (head, HEAD_CHECK, seed);
}

/* ---- writing ---- */

void round_output_open (round_output_t *self, FILE *stream, const backup_rounds_t *rounds)
{
    *self = (round_output_t){.stream = stream, .seed = s_seed (rounds)};
    buffer_init (&self->chunk, CHUNK_MAX_BYTES);
}

void round_output_clear (round_output_t *self)
{
    buffer_clear (&self->chunk);
    ZSTD_freeCCtx (self->compressor);
    *self = (round_output_t){0};
}

static int s_write (round_output_t *self, const void *data, size_t size)
{
    self->bytes += size;
    return fwrite (data, size, 1, self->stream) == 1 ? 0 : -1;
}

static int s_write_chunk (round_output_t *self, uint8_t kind, bytes_t body)
{
    uint8_t head[HEAD_BYTES] = ARCHIVE_ROUND_MARKER, check[CHECK_BYTES];
    head[HEAD_KIND] = kind;
    bytes_write_number (head + HEAD_SIZE, body.size, NUMBER_BYTES);
    bytes_write_number (head + HEAD_NUMBER, self->flushed, NUMBER_BYTES);
    uint64_t hash = s_hash_head (head, self->seed);
    bytes_write_number (head + HEAD_CHECK, hash, NUMBER_BYTES);
    bytes_write_number (check, XXH3_64bits_withSeed (body.data, body.size, hash), CHECK_BYTES);
    return s_write (self, head, sizeof head) == 0 && s_write (self, body.data, body.size) == 0
               ? s_write (self, check, sizeof check)
               : -1;
}

static int s_flush (round_output_t *self)
{
    if (self->chunk.size == 0)
        return 0;
    if (!self->compressor)
        self->compressor = ZSTD_createCCtx ();
    size_t room = ZSTD_compressBound (self->chunk.size);
    AUTO_FREE uint8_t *body = memory_resize (NULL, room, 1);
    size_t size = self->compressor
                      ? ZSTD_compressCCtx (self->compressor, body, room, self->chunk.data,
                                           self->chunk.size, ZSTD_CLEVEL_DEFAULT)
                      : 0;
    errno = ENOMEM; /* With this much room, zstd has no other failure. */
    int rc = size == 0 || ZSTD_isError (size)
                 ? -1
                 : s_write_chunk (self, CHUNK_RECORDS, bytes_view (body, size));
    buffer_trim (&self->chunk);
    self->flushed = self->records;
    return rc;
}

int round_output_add (round_output_t *self, round_record_t record)
{
    uint8_t head[RECORD_HEAD_BYTES] = {record.is_diff ? RECORD_DIFF : RECORD_STATE};
    bytes_write_number (head + RECORD_KEY_SIZE, record.key.size, 2);
    bytes_write_number (head + RECORD_DATA_SIZE, record.data.size, NUMBER_BYTES);
    if (record.data.size >= CHUNK_FULL_BYTES && s_flush (self) != 0)
        return -1; /* Damage to a large record shall not cost the small ones before it. */
    if (buffer_append (&self->chunk, head, sizeof head) != 0 ||
        buffer_append (&self->chunk, record.key.data, record.key.size) != 0 ||
        buffer_append (&self->chunk, record.data.data, record.data.size) != 0) {
        errno = EFBIG;
        return -1;
    }
    uint64_t max =
        MIN_OF (MAX_OF (self->flushed / CHUNK_SHARE, CHUNK_MIN_RECORDS), CHUNK_MAX_RECORDS);
    bool full = ++self->records - self->flushed >= max || self->chunk.size >= CHUNK_FULL_BYTES;
    return full ? s_flush (self) : 0;
}

int round_output_finish (round_output_t *self, const backup_rounds_t *rounds, bytes_t excluded)
{
    uint8_t size[NUMBER_BYTES];
    if (s_flush (self) != 0)
        return -1;
    bytes_write_number (size, excluded.size, NUMBER_BYTES);
    buffer_append (&self->chunk, size, sizeof size);
    buffer_append (&self->chunk, excluded.data, excluded.size);
    errno = EINVAL;
    if (codec_encode (&backup_rounds_schema, rounds, &self->chunk) != 0 ||
        s_write_chunk (self, CHUNK_TAIL, buffer_view (&self->chunk)) != 0)
        return -1;
    bytes_write_number (size, HEAD_BYTES + self->chunk.size + CHECK_BYTES, NUMBER_BYTES);
    return s_write (self, size, sizeof size);
}

/* ---- reading chunks ---- */

typedef struct {
    uint8_t kind;
    uint32_t number;
    bytes_t body; /* owned; empty if it is damaged */
    off_t end;    /* the offset behind the chunk */
} chunk_t;

static bool s_read_at (FILE *stream, void *data, size_t size, off_t offset)
{
    for (size_t done = 0; done < size;) {
        ssize_t got =
            pread (fileno (stream), (uint8_t *) data + done, size - done, offset + (off_t) done);
        if (got <= 0)
            return false;
        done += (size_t) got;
    }
    return true;
}

static off_t s_file_size (FILE *stream)
{
    struct stat status;
    return fstat (fileno (stream), &status) == 0 ? status.st_size : 0;
}

/*  Returns false if no intact head is at the offset. */
static bool s_read_chunk (const round_input_t *self, off_t offset, chunk_t *chunk)
{
    uint8_t head[HEAD_BYTES];
    if (!s_read_at (self->stream, head, sizeof head, offset))
        return false;
    uint64_t hash = s_hash_head (head, self->seed);
    size_t size = bytes_read_number (head + HEAD_SIZE, NUMBER_BYTES);
    *chunk = (chunk_t){.kind = head[HEAD_KIND],
                       .number = (uint32_t) bytes_read_number (head + HEAD_NUMBER, NUMBER_BYTES),
                       .end = offset + (off_t) (HEAD_BYTES + size + CHECK_BYTES)};
    if (bytes_read_number (head + HEAD_CHECK, NUMBER_BYTES) != (uint32_t) hash ||
        chunk->end > self->size)
        return false;
    AUTO_FREE uint8_t *body = memory_resize (NULL, size + CHECK_BYTES, 1);
    if (size > 0 && s_read_at (self->stream, body, size + CHECK_BYTES, offset + HEAD_BYTES) &&
        bytes_read_number (body + size, CHECK_BYTES) == XXH3_64bits_withSeed (body, size, hash))
        chunk->body = bytes_own (AUTO_TAKE (body), size);
    return true;
}

/*  Returns the offset of the next marker behind `offset`, or the file's size. */
static off_t s_search (const round_input_t *self, off_t offset)
{
    uint8_t window[SEARCH_BYTES];
    for (offset++; offset + HEAD_BYTES <= self->size; offset += SEARCH_BYTES - HEAD_KIND) {
        size_t size = (size_t) MIN_OF ((off_t) sizeof window, self->size - offset);
        const uint8_t *found = s_read_at (self->stream, window, size, offset)
                                   ? memmem (window, size, ARCHIVE_ROUND_MARKER, HEAD_KIND)
                                   : NULL;
        if (found)
            return offset + (found - window);
    }
    return self->size;
}

/*  Returns the offset at which the file's last bytes say that its tail begins, or -1. */
static off_t s_tail_offset (const round_input_t *self)
{
    uint8_t size[NUMBER_BYTES];
    off_t end = self->size - (off_t) sizeof size;
    return end > 0 && s_read_at (self->stream, size, sizeof size, end)
               ? MAX_OF (end - (off_t) bytes_read_number (size, sizeof size), -1)
               : -1;
}

/* ---- the tail ---- */

static const char *s_read_old_tail (round_tail_t *self, FILE *stream)
{
    AUTO (archived_clear) archived_t last = {0};
    const char *damage = archive_read_last (stream, &last);
    self->rounds = last.record.rounds;
    self->records = last.record.keys;
    self->bytes = bytes_take (&last.bytes);
    return damage;
}

static const char *s_read_tail (round_tail_t *self, FILE *stream, const backup_rounds_t *named)
{
    const round_input_t input = {
        .stream = stream, .seed = s_seed (named), .size = s_file_size (stream)};
    chunk_t chunk;
    if (!s_read_chunk (&input, s_tail_offset (&input), &chunk))
        return s_short;
    self->bytes = chunk.body;
    self->records = chunk.number;
    if (chunk.body.size < NUMBER_BYTES || chunk.end + (off_t) NUMBER_BYTES != input.size)
        return s_damaged;
    size_t size = bytes_read_number (chunk.body.data, NUMBER_BYTES);
    if (chunk.kind != CHUNK_TAIL || size > chunk.body.size - NUMBER_BYTES)
        return s_newer;
    self->excluded = bytes_view (chunk.body.data + NUMBER_BYTES, size);
    bytes_t rounds =
        bytes_view (chunk.body.data + NUMBER_BYTES + size, chunk.body.size - NUMBER_BYTES - size);
    return prefix_list_is_valid (self->excluded) &&
                   codec_decode (&backup_rounds_schema, rounds, &self->rounds, NULL) == 0
               ? NULL
               : s_newer;
}

const char *round_tail_read (round_tail_t *self, FILE *stream, const backup_rounds_t *named,
                             bool old)
{
    *self = (round_tail_t){0};
    const char *damage = old ? s_read_old_tail (self, stream) : s_read_tail (self, stream, named);
    if (!damage && (self->rounds.first != named->first || self->rounds.last != named->last))
        return "does not have the rounds that its name says";
    return damage;
}

void round_tail_clear (round_tail_t *self)
{
    codec_clear (&backup_rounds_schema, &self->rounds);
    bytes_clear (&self->bytes);
    *self = (round_tail_t){0};
}

/* ---- records ---- */

static void s_note (round_input_t *self, const char *damage)
{
    self->damage = self->damage ? self->damage : damage;
}

void round_input_open (round_input_t *self, FILE *stream, const backup_rounds_t *named, bool old)
{
    *self = (round_input_t){.stream = stream, .seed = s_seed (named), .size = s_file_size (stream)};
    if (old && archive_open_rounds (&self->archive, stream, &self->damage) != 0)
        self->ended = !archive_skip_damage (&self->archive);
}

void round_input_clear (round_input_t *self)
{
    bytes_clear (&self->chunk);
    ZSTD_freeDCtx (self->decompressor);
    archived_clear (&self->archived);
    archive_clear (&self->archive);
}

static bool s_next_old (round_input_t *self, round_record_t *record)
{
    archived_clear (&self->archived);
    while (!self->ended) {
        const char *damage = NULL;
        archive_found_t found = archive_next (&self->archive, &self->archived, &damage);
        if (found == ARCHIVE_KEY) {
            *record = (round_record_t){bytes_lend (self->archived.record.key),
                                       bytes_lend (self->archived.state), false};
            return true;
        }
        s_note (self, damage);
        self->ended = found == ARCHIVE_END || !archive_skip_damage (&self->archive);
    }
    return false;
}

static void s_decompress (round_input_t *self, bytes_t body)
{
    unsigned long long size = ZSTD_getFrameContentSize (body.data, body.size);
    if (!self->decompressor)
        self->decompressor = ZSTD_createDCtx ();
    if (self->decompressor && size > 0 && size <= CHUNK_MAX_BYTES) {
        self->chunk = bytes_own (memory_resize (NULL, size, 1), size);
        if (ZSTD_decompressDCtx (self->decompressor, self->chunk.data, size, body.data,
                                 body.size) == size)
            return;
    }
    bytes_clear (&self->chunk);
    s_note (self, s_damaged);
}

/*  Takes the next chunk, or skips some damage. */
static void s_advance (round_input_t *self)
{
    chunk_t chunk;
    bytes_clear (&self->chunk);
    self->position = 0;
    if (!s_read_chunk (self, self->offset, &chunk)) {
        s_note (self, self->offset < self->size ? s_damaged : s_short);
        self->offset = s_search (self, self->offset);
        self->ended = self->offset == self->size;
        return;
    }
    bool repeated = (int32_t) (chunk.number - self->number) < 0;
    if (chunk.body.size == 0 || chunk.number != self->number)
        s_note (self, s_damaged);
    if (chunk.kind == CHUNK_TAIL) {
        self->ended = true;
        if (s_tail_offset (self) != self->offset)
            s_note (self, s_damaged);
    } else if (chunk.kind != CHUNK_RECORDS)
        s_note (self, s_newer);
    else if (chunk.body.size > 0 && !repeated) {
        self->number = chunk.number;
        s_decompress (self, chunk.body);
    }
    self->offset = chunk.end;
    bytes_clear (&chunk.body);
}

/*  Returns false if the rest of the chunk is not understood. */
static bool s_cut_record (round_input_t *self, round_record_t *record)
{
    const uint8_t *head = self->chunk.data + self->position;
    size_t left = self->chunk.size - self->position;
    if (left < RECORD_HEAD_BYTES)
        return false;
    size_t key = bytes_read_number (head + RECORD_KEY_SIZE, 2);
    size_t data = bytes_read_number (head + RECORD_DATA_SIZE, NUMBER_BYTES);
    if (*head > RECORD_DIFF || key > LIMIT_KEY_BYTES || RECORD_HEAD_BYTES + key + data > left)
        return false;
    *record =
        (round_record_t){bytes_view (head + RECORD_HEAD_BYTES, key),
                         bytes_view (head + RECORD_HEAD_BYTES + key, data), *head == RECORD_DIFF};
    self->position += RECORD_HEAD_BYTES + key + data;
    self->number++;
    return true;
}

bool round_input_next (round_input_t *self, round_record_t *record)
{
    if (self->archive.file)
        return s_next_old (self, record);
    for (; !self->ended; s_advance (self)) {
        if (self->position == self->chunk.size)
            continue;
        if (s_cut_record (self, record))
            return true;
        s_note (self, s_newer);
    }
    return false;
}
