/*  moment_export.c - see moment_export.h. */
#include "moment_export.h"

#include <errno.h>
#include <unistd.h>

#include "core/key/contents.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static command_exit_t s_check (int rc)
{
    if (rc != 0)
        command_say ("the export cannot be written: %s", strerror (errno));
    return rc == 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

command_exit_t moment_export_open (moment_export_t *self, const options_t *options,
                                   const char *cluster_id, uint64_t moment_ms)
{
    char why[LIMIT_SENTENCE_BYTES];
    bool csv = options_given (options, "--csv");
    *self = (moment_export_t){.moment_ms = moment_ms};
    if (atomic_file_open (&self->output, options_text (options, "--output"), ATOMIC_FILE_SECRET,
                          why) != 0) {
        command_say ("%s", why);
        return COMMAND_REFUSED;
    }
    if (csv || options_given (options, "--json-lines"))
        return s_check (text_export_begin (&self->text, self->output.file, csv, false));
    if (isatty (fileno (self->output.file))) {
        command_say (
            "refusing to write binary data to a terminal; name a file, or redirect the output");
        return COMMAND_USAGE;
    }
    return s_check (archive_create (&self->archive, self->output.file, bytes_text (cluster_id),
                                    bytes_view (NULL, 0), moment_ms));
}

command_exit_t moment_export_add (moment_export_t *self, bytes_t key, const object_t *object)
{
    if (self->text.file)
        return s_check (text_export_add (&self->text, key, object, self->moment_ms));
    return contents_count (object, self->moment_ms) > 0
               ? s_check (archive_add (&self->archive, key, object))
               : COMMAND_DONE;
}

command_exit_t moment_export_finish (moment_export_t *self, uint64_t *keys)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (s_check (self->text.file ? fflush (self->text.file) : archive_finish (&self->archive)) !=
        COMMAND_DONE)
        return COMMAND_REFUSED;
    if (atomic_file_commit (&self->output, "", false, why) != 0) {
        command_say ("%s", why);
        return COMMAND_REFUSED;
    }
    *keys = self->text.file ? self->text.keys : self->archive.keys;
    AUTO_FREE char *count = print_count (*keys, "key");
    fprintf (stderr, "exported %s\n", count);
    return COMMAND_DONE;
}

void moment_export_close (moment_export_t *self)
{
    archive_clear (&self->archive);
    atomic_file_discard (&self->output);
}
