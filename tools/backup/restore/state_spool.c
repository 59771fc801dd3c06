/*  state_spool.c - see state_spool.h. */
#include "state_spool.h"

#include <errno.h>
#include <unistd.h>

#include "messages/memory.h"
#include "tools/backup/shared/temp_file.h"

void state_spool_clear (state_spool_t *self)
{
    if (self->file)
        fclose (self->file);
    key_table_clear (&self->places);
    *self = (state_spool_t){0};
}

int state_spool_add (state_spool_t *self, bytes_t key, bytes_t state)
{
    if (state.size == 0)
        return 0;
    if (!self->file)
        self->file = temp_file_open ();
    if (!self->file || fwrite (state.data, state.size, 1, self->file) != 1)
        return -1;
    key_row_t *row = key_table_add (&self->places, key);
    row->digest = self->bytes;
    row->contents = state.size;
    self->bytes += state.size;
    return 0;
}

int state_spool_read (state_spool_t *self, bytes_t key, bytes_t *state)
{
    const key_row_t *row = key_table_find (&self->places, key);
    *state = (bytes_t){0};
    if (!row)
        return 0;
    if (fflush (self->file) != 0)
        return -1;
    uint8_t *data = memory_new (row->contents, 1);
    *state = bytes_own (data, row->contents);
    errno = EIO;
    if (pread (fileno (self->file), data, state->size, (off_t) row->digest) ==
        (ssize_t) state->size)
        return 0;
    bytes_clear (state);
    return -1;
}
