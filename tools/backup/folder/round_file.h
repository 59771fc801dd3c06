/*  round_file.h - one file of a continuous backup: its name, its records, and its tail.
 *
 *  The records lie in small chunks. Each chunk is compressed and checked alone, so damage costs
 *  only the chunks that it hits. The *tail* has the file's place in the backup. backup-formats.md
 *  has the bytes. Files of 0.6.0 are export files (archive.h), and are only read.
 *
 *  A name has the random id of the file's last round. So no other backup has a file of that name,
 *  even one that resumes an older copy of the same folder.
 */
#ifndef CARTWHEEL_ROUND_FILE_H
#define CARTWHEEL_ROUND_FILE_H

#include <sys/types.h>
#include <zstd.h>

#include "tools/common/archive.h"

constexpr uint64_t ROUND_FILE_NAME_BYTES = 80;

typedef struct {
    bytes_t key;
    bytes_t data; /* an encoded state, which is empty for a deleted key; or a diff (key_diff.h) */
    bool is_diff;
} round_record_t;

/*  Writes the name of a file, which has `first`, `last` and `id` of the rounds. */
void round_file_name (char name[ROUND_FILE_NAME_BYTES], uint64_t history,
                      const backup_rounds_t *rounds);
/*  Reads the history and the rounds from a file's name. A name of 0.6.0 gives 0 for `history` and
 *  `id`. Returns false for any other name, such as that of a temporary file of rsync. */
bool round_file_parse_name (const char *name, uint64_t *history, backup_rounds_t *rounds);

/* ---- writing; a function that fails returns -1 with errno ---- */

typedef struct {
    FILE *stream; /* borrowed */
    uint64_t seed;
    uint64_t records, flushed; /* all so far, and those in earlier chunks */
    uint64_t bytes;            /* written so far */
    buffer_t chunk;
    ZSTD_CCtx *compressor;
} round_output_t;

void round_output_open (round_output_t *self, FILE *stream, const backup_rounds_t *rounds);
int round_output_add (round_output_t *self, round_record_t record);
/*  Writes the tail. `excluded` is as in prefix_list.h. */
int round_output_finish (round_output_t *self, const backup_rounds_t *rounds, bytes_t excluded);
void round_output_clear (round_output_t *self);

/* ---- reading; damage is named by the words that follow the file's name in an error ---- */

typedef struct {
    backup_rounds_t rounds;
    bytes_t excluded;
    uint64_t records;
    bytes_t bytes; /* The other fields point into these. */
} round_tail_t;

/*  Reads only the tail. `named` has what the file's name says, and `old` is true for a name of
 *  0.6.0. Returns NULL, or the damage. The caller clears the tail in any case. */
const char *round_tail_read (round_tail_t *self, FILE *stream, const backup_rounds_t *named,
                             bool old);
void round_tail_clear (round_tail_t *self);

typedef struct {
    FILE *stream; /* borrowed */
    uint64_t seed;
    off_t offset, size; /* of the next chunk, and of the file */
    uint32_t number;    /* of records before the next chunk, modulo 2^32 */
    bytes_t chunk;      /* uncompressed; owned */
    size_t position;    /* of the next record in `chunk` */
    ZSTD_DCtx *decompressor;
    archive_t archive; /* It has a file only for the format of 0.6.0. */
    archived_t archived;
    bool ended;
    const char *damage; /* the first that was skipped, or NULL */
} round_input_t;

void round_input_open (round_input_t *self, FILE *stream, const backup_rounds_t *named, bool old);
/*  Gives the next whole record as a view until the next call, and skips damage. Returns false at
 *  the end. */
bool round_input_next (round_input_t *self, round_record_t *record);
void round_input_clear (round_input_t *self);

#endif
