/*  backup_check.c - see backup_check.h. */
#include "backup_check.h"

#include "store/bdb/log/log_record.h"

bool backup_check_pages (backup_check_t *self, size_t database, bytes_t pages, uint64_t offset)
{
    if (offset == 0 && pages.size >= PAGE_BYTES_MIN) {
        self->files[database].page_bytes = page_meta_size (pages.data);
        self->files[database].last = page_meta_last (pages.data);
    }
    size_t size = self->files[database].page_bytes;
    if (size < PAGE_BYTES_MIN || size > PAGE_BYTES_MAX)
        return false;
    for (size_t at = 0; at + size <= pages.size; at += size) {
        uint32_t number = (uint32_t) ((offset + at) / size);
        if (page_is_sound (pages.data + at, size, number))
            self->files[database].absent += number == self->files[database].absent;
        else if (!page_is_blank (pages.data + at))
            return false;
    }
    return true;
}

static void s_take_record (backup_check_t *self, const uint8_t *record, size_t size, uint64_t at)
{
    uint32_t type = log_record_word (record + AT_TYPE);
    size_t page_at = type == TYPE_ALLOCATE ? AT_ALLOCATED : AT_FREED;
    if ((type != TYPE_ALLOCATE && type != TYPE_FREE && type != TYPE_FREE_DATA) ||
        size < page_at + sizeof (uint32_t))
        return;
    for (int i = 0; i < STORE_DATABASES; i++)
        if (self->files[i].absent == log_record_word (record + page_at))
            self->files[i].logged_at = at;
}

bool backup_check_log (backup_check_t *self, uint32_t number, bytes_t log, control_file_t flushed)
{
    size_t at = 0;
    for (size_t size; at < log.size && (size = log_record_size (log.data + at, log.size - at)) > 0;
         at += size) {
        s_take_record (self, log.data + at, size, lsn_to_number ((lsn_t){number, (uint32_t) at}));
        if (number == flushed.checkpoint.file && at == flushed.checkpoint.offset &&
            size >= CHECKPOINT_BYTES)
            self->redo_at = lsn_to_number (log_record_redo (log.data + at));
    }
    if (number >= flushed.end.file)
        return number > flushed.end.file || at >= flushed.end.offset;
    while (at < log.size && log.data[at] == 0)
        at++;
    return at == log.size;
}

bool backup_check_complete (const backup_check_t *self, size_t database)
{
    return self->files[database].absent > self->files[database].last ||
           self->files[database].logged_at >= self->redo_at;
}
