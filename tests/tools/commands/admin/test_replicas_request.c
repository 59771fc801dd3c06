/*  test_replicas_request.c - the words of `cartwheel replicas`, and when its request holds. */
#include "client/call.h"
#include "tests/tools/cases.h"
#include "tools/commands/admin/replicas_request.h"

/*  Notes the request, and the clusters that aim at it: `plain` with n = 3, and `split` with 3
 *  replicas in eu, 2 in us and none in ap. */
static void s_parse (const char *const *words)
{
    region_status_t regions[] = {{.name = bytes_text ("ap")},
                                 {.name = bytes_text ("eu"), .replicas = 3},
                                 {.name = bytes_text ("us"), .replicas = 2}};
    const status_reply_t plain = {.replicas = 3}, split = {.replicas = 3, .regions = {regions, 3}};
    size_t count = 0;
    while (words[count])
        count++;
    request_t request = {0};
    if (replicas_request_parse (&request, words, count))
        cases_note ("refused");
    else {
        if (HAS_ADMIN (&request, n))
            cases_note ("%" PRIu32 " ", request.admin.n);
        for (size_t i = 0; i < request.admin.regions.count; i++)
            cases_note ("%.*s:%u ", SHOWN (request.admin.regions.items[i].name),
                        request.admin.regions.items[i].n);
        cases_note ("%s", replicas_request_holds (&request, &plain) ? "plain " : "");
        cases_note ("%s", replicas_request_holds (&request, &split) ? "split" : "");
    }
    request_clear (&request);
}

Test (replicas_request, is_a_number_or_one_for_each_region)
{
    static const struct {
        const char *words[5], *wanted;
    } cases[] = {
        {{"1"}, "1"},
        {{"3"}, "3 plain"},
        {{"7"}, "7"},
        {{"eu=3", "us=2"}, "eu:3 us:2 split"},
        {{"eu=3", "us=3"}, "eu:3 us:3"},
        {{"ap=0"}, "ap:0 plain split"},
        {{"us=0"}, "us:0 plain"},
        {{"0"}, "refused"},
        {{"8"}, "refused"},
        {{"33"}, "refused"},
        {{""}, "refused"},
        {{"3", "3"}, "refused"},
        {{"eu=3", "2"}, "refused"},
        {{"=3"}, "refused"},
        {{"eu="}, "refused"},
        {{"eu=-1"}, "refused"},
        {{"a=1", "b=1", "c=1", "d=1"}, "refused"},
    };
    EACH_ROW (row, cases) {
        s_parse (row->words);
        cases_expect (row->words[0], row->wanted);
    }
}
