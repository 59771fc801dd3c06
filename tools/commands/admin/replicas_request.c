/*  replicas_request.c - see replicas_request.h. */
#include "replicas_request.h"

#include <string.h>
#include <time.h>

#include "client/answer.h"
#include "client/call.h"
#include "core/region.h"
#include "messages/memory.h"
#include "tools/cli/region_report.h"
#include "tools/common/cleanup.h"

constexpr uint64_t LOOK_MS = 200;
/*  A region whose nodes have just started looks unreachable, so the check is repeated. */
#define LOOKS_COUNT 25

/*  The number of replicas in the text, or -1. */
static int s_number (const char *text)
{
    unsigned n = (unsigned) (text[0] - '0');
    return n <= LIMIT_REPLICAS && text[1] == 0 ? (int) n : -1;
}

static const char *s_parse_regions (request_t *self, const char *const *words, size_t count)
{
    if (count > LIMIT_REGIONS)
        return "at most 3 regions can be named";
    region_replicas_list_t list = {.items = memory_new (count, sizeof *list.items), .count = count};
    GIVE_ADMIN (self, regions, list);
    for (size_t i = 0; i < count; i++) {
        const char *sign = strrchr (words[i], '=');
        size_t size = sign ? (size_t) (sign - words[i]) : 0;
        if (size == 0 || size > LIMIT_NAME_BYTES || s_number (sign + 1) < 0)
            return "write each region as REGION=N, such as eu=3; N is 0 to 7, and at most 3 "
                   "with several regions";
        GIVE (region_replicas, &list.items[i], name, bytes_view (words[i], size));
        GIVE (region_replicas, &list.items[i], n, (uint8_t) s_number (sign + 1));
    }
    return NULL;
}

const char *replicas_request_parse (request_t *self, const char *const *words, size_t count)
{
    if (strchr (words[0], '='))
        return s_parse_regions (self, words, count);
    if (count != 1 || s_number (words[0]) < 1)
        return "N must be one number from 1 to 7";
    GIVE_ADMIN (self, n, (uint32_t) s_number (words[0]));
    return NULL;
}

const char *replicas_request_read (request_t *self, const options_t *options, size_t first)
{
    const char *deciding = options_nth (options, "--deciding", 0);
    if (options_given (options, "--deciding") > 1 ||
        (deciding != NULL && (deciding[0] == 0 || strlen (deciding) > LIMIT_NAME_BYTES)))
        return "--deciding takes the name of one region";
    if (deciding != NULL)
        GIVE_ADMIN (self, deciding, bytes_text (deciding));
    if (options->count == first)
        return NULL;
    return replicas_request_parse (self, options->arguments + first, options->count - first);
}

const char *replicas_request_check (const options_t *options, size_t first)
{
    AUTO (request_clear) request_t request = {0};
    return replicas_request_read (&request, options, first);
}

/*  Returns an unreachable region that the request does not empty, or NULL. */
static const region_status_t *s_away (const request_t *self, const status_reply_t *status)
{
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        bool empties = false;
        for (size_t k = 0; k < self->admin.regions.count; k++)
            empties |= self->admin.regions.items[k].n == 0 &&
                       bytes_equal (self->admin.regions.items[k].name, region->name);
        if (region_report_is_away (region) && !empties)
            return region;
    }
    return NULL;
}

static cw_status_t s_admit (cw_client_t *client, const request_t *self, bool acts, bool *cut)
{
    AUTO (answer_clear) answer_t answer = {0};
    cw_status_t status = command_ask_members (&answer, client);
    const region_status_t *away = status == CW_OK && acts ? s_away (self, &answer.status) : NULL;
    *cut = away != NULL;
    if (away == NULL)
        return status;
    return call_fail (client, CW_BAD_REQUEST,
                      "region %.*s is down or cut off, and an order given there could undo "
                      "this one: bring it back, or remove its members if they will never "
                      "return; nothing was changed",
                      (int) away->name.size, (const char *) away->name.data);
}

cw_status_t replicas_request_admit (cw_client_t *client, const request_t *self, bool acts)
{
    for (unsigned looks = 1;; looks++) {
        bool cut = false;
        cw_status_t status = s_admit (client, self, acts, &cut);
        if (!cut || looks == LOOKS_COUNT)
            return status;
        nanosleep (&(struct timespec){.tv_nsec = LOOK_MS * 1000000L}, NULL);
    }
}

bool replicas_request_holds (const request_t *self, const status_reply_t *status)
{
    bool holds =
        self->admin.n == 0 || status->regions.count > 0 || status->replicas == self->admin.n;
    for (size_t i = 0; i < status->regions.count && self->admin.n > 0; i++)
        holds &= status->regions.items[i].replicas == 0 ||
                 status->regions.items[i].replicas == self->admin.n;
    for (size_t i = 0; i < self->admin.regions.count; i++) {
        const region_replicas_t *wanted = &self->admin.regions.items[i];
        const region_status_t *region = region_report_find (status, wanted->name);
        bool only = status->regions.count == 0 && region_id (wanted->name) == 0;
        holds &= wanted->n == (region ? region->replicas : only ? status->replicas : 0);
    }
    const region_status_t *deciding = region_report_find (status, self->admin.deciding);
    return holds && (deciding == NULL || deciding->chosen);
}
