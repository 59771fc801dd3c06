/*  test_vote_report.c - which regions conditional writes need, in the words of `status`. */
#include "tests/tools/cases.h"
#include "tools/cli/vote_report.h"

/*  `votes` and `needed` have a bit for each of ap, eu and us. */
static void s_expect (status_reply_t status, unsigned votes, unsigned needed, const char *wanted)
{
    static const char *const names[] = {"ap", "eu", "us"};
    region_status_t regions[3];
    for (size_t i = 0; i < 3; i++)
        regions[i] = (region_status_t){
            .name = bytes_text (names[i]), .votes = votes >> i & 1, .needed = needed >> i & 1};
    status.regions = (region_status_list_t){regions, 3};
    status.has = status.votes_needed > 0 ? CODEC_BIT (status_reply, votes_needed) : 0;
    FILE *file = cases_file (bytes_text (""));
    vote_report_note (file, &status);
    cases_take_file (file);
    cases_expect (wanted, wanted);
}

Test (vote_report, it_names_the_regions_that_are_needed)
{
    s_expect ((status_reply_t){0}, 0, 0, "");
    s_expect ((status_reply_t){.votes_needed = 1}, 2, 2, "; conditional writes (locks) need eu");
    s_expect ((status_reply_t){.votes_needed = 1, .undecidable = 1}, 2, 7, "... fail, and need eu");
    s_expect ((status_reply_t){.votes_needed = 2}, 7, 0, "... need any two of ap, eu and us");
    s_expect ((status_reply_t){.votes_needed = 2}, 7, 6, "... at present stop without eu or us");
    s_expect ((status_reply_t){.votes_needed = 2, .unsettled = 1}, 6, 6,
              "... need each region until the voters have changed");
}
