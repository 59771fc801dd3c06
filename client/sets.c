/*  sets.c - see cartwheel_sets.h. */
#include <assert.h>
#include <stdlib.h>

#include "call_report.h"
#include "client.h"
#include "member_name.h"
#include "messages/memory.h"
#include "client/dispatch/prior_read.h"
#include "process.h"
#include "single.h"

typedef struct {
    cw_result_t result;
    cw_fields_t fields;
} set_t;

/*  Returns the status of the read that has filled the set: CW_OK only if that has shown fields. */
static cw_status_t s_judge (cw_client_t *self, cw_status_t status, const set_t *set,
                            const char *none)
{
    if (set->result.stale)
        return call_fail (self, CW_UNAVAILABLE, PRIOR_READ_NO_OWNER);
    if (status == CW_OK && set->fields.count == 0)
        return call_fail (self, CW_NOT_FOUND, "%s", none);
    return status;
}

static void s_clear (set_t *set)
{
    cw_fields_clear (&set->fields);
    cw_result_clear (&set->result);
}

static int s_by_name (const void *a, const void *b)
{
    return bytes_compare (*(const bytes_t *) a, *(const bytes_t *) b);
}

cw_status_t cw_each_member (cw_client_t *self, const void *key, size_t key_size,
                            const cw_options_t *options, cw_visit_t *visit, void *argument)
{
    assert (self && key && visit);
    call_report_t *report = call_report_begin (self, "each_member", key, key_size);
    PROCESS_DEFER_CANCEL;
    set_t set = {0};
    cw_status_t status = single_run (self, single_call (CW_GET, key, key_size, options),
                                     (cw_call_options_t){.fields = &set.fields}, &set.result);
    status = s_judge (self, status, &set, "the key has no members");
    size_t count = status == CW_OK ? set.fields.count : 0;
    bytes_t *names = memory_new (count, sizeof *names);
    for (size_t i = 0; i < count; i++)
        names[i] = member_name_plain (MEMBER_OF_SET, bytes_view (set.fields.items[i].name.data,
                                                                 set.fields.items[i].name.size));
    qsort (names, count, sizeof *names, s_by_name);
    for (size_t i = 0; i < count; i++)
        if ((i == 0 || !bytes_equal (names[i - 1], names[i])) &&
            visit (argument, names[i].data, names[i].size) != 0)
            break;
    free (names);
    s_clear (&set);
    return call_report_end (report, status);
}

static cw_status_t s_find (cw_client_t *self, cw_call_t get, bytes_t member, bool removes)
{
    set_t set = {0};
    member_spellings_t room;
    cw_quorum_t quorum = call_quorum (self, CW_QUORUM_LOCAL);
    cw_status_t status = single_read_fields (
        self, get, (cw_call_options_t){.fields = &set.fields, .quorum = quorum},
        member_name_spellings (MEMBER_OF_SET, member, &room), NULL, &set.result);
    status = s_judge (self, status, &set, "the key has no such member");
    cw_change_t deletes[2];
    size_t count = 0;
    for (; count < set.fields.count && count < 2; count++)
        deletes[count] = (cw_change_t){.op = CW_DELETE, .field = set.fields.items[count].name};
    const cw_call_t write = {.op = CW_WRITE, .key = get.key, .options.context = set.result.context};
    const cw_call_options_t with = {.changes = deletes, .changes_count = count, .quorum = quorum};
    if (status == CW_OK && removes)
        status = single_run (self, write, with, NULL);
    s_clear (&set);
    return status;
}

cw_status_t cw_member_exists (cw_client_t *self, const void *key, size_t key_size,
                              const void *member, size_t member_size)
{
    assert (self && key && (member || member_size == 0));
    call_report_t *report = call_report_begin (self, "member_exists", key, key_size);
    return call_report_end (report, s_find (self, single_call (CW_GET, key, key_size, NULL),
                                            bytes_view (member, member_size), false));
}

cw_status_t cw_remove_member (cw_client_t *self, const void *key, size_t key_size,
                              const void *member, size_t member_size)
{
    assert (self && key && (member || member_size == 0));
    call_report_t *report = call_report_begin (self, "remove_member", key, key_size);
    return call_report_end (report, s_find (self, single_call (CW_GET, key, key_size, NULL),
                                            bytes_view (member, member_size), true));
}
