/*  bulk_delete.c - see bulk_delete.h. */
#include "bulk_delete.h"

#include "tools/cli/pipeline.h"
#include "tools/common/progress_bar.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define PLACES (CONNECTIONS * DEPTH)

static void s_start (const options_t *options, pipeline_t *pipeline, size_t place,
                     replace_t *replace, bytes_t key)
{
    const cw_call_t call = {.op = CW_DELETE,
                            .key = {key.data, key.size},
                            .options = {.r = options->r, .strict = options->strict}};
    bytes_clear (&replace->context);
    *replace = (replace_t){.read.over_damage = true};
    replace_init (replace, &call, &(cw_call_options_t){0});
    pipeline_set_replace (pipeline, place, replace);
    pipeline_send (pipeline, place, "delete", key, &(request_t){0});
}

command_exit_t bulk_delete_keys (const options_t *options, const bytes_t *keys, size_t count,
                                 size_t *deleted)
{
    pipeline_t *pipeline =
        pipeline_new (options, CONNECTIONS, DEPTH, 10 * (unsigned) options->timeout_ms);
    if (!pipeline)
        return COMMAND_REFUSED;
    replace_t replaces[PLACES] = {0};
    progress_bar_t progress;
    progress_bar_begin (&progress, "deleting", count);
    size_t begun = 0, done = 0;
    for (; begun < count && begun < PLACES; begun++)
        s_start (options, pipeline, begun, &replaces[begun], keys[begun]);
    completion_t last = {0};
    *deleted = 0;
    while (pipeline_wait (pipeline, &last) &&
           (last.status == STATUS_OK || last.status == STATUS_NOT_FOUND)) {
        *deleted += last.status == STATUS_OK;
        progress_bar_show (&progress, ++done);
        if (begun < count)
            s_start (options, pipeline, last.place, &replaces[last.place], keys[begun++]);
    }
    progress_bar_break (&progress);
    /* The refusal ends with "nothing was changed", but other keys may be deleted already. */
    if (bytes_equal (last.message, bytes_text (PRIOR_READ_REFUSAL)))
        last.message = bytes_text (PRIOR_READ_NO_OWNER);
    command_exit_t result = done < count ? pipeline_fail (&last) : COMMAND_DONE;
    if (result != COMMAND_DONE)
        command_say ("%zu of %zu keys are deleted; run the command again to delete the rest",
                     *deleted, count);
    pipeline_destroy (&pipeline);
    for (size_t i = 0; i < PLACES; i++)
        bytes_clear (&replaces[i].context);
    return result;
}
