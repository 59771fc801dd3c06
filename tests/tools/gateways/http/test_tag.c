/*  test_tag.c - contexts as entity tags, and the values of If-Match. */
#include "messages/limits.h"
#include "tests/tools/cases.h"
#include "tools/gateways/http/tag.h"

#define DIGEST "00000000000000ff"

static void s_read (const char *text)
{
    tag_t tag;
    if (tag_read (&tag, text) != 0)
        cases_note ("foreign");
    else if (tag.kind == TAG_HASH)
        cases_note ("hash %" PRIx64, tag.hash);
    else
        cases_note ("%s %.*s", tag.kind == TAG_ANY ? "any" : "context", SHOWN (tag.context));
    tag_clear (&tag);
}

Test (tag, reads_only_its_own_tags)
{
    static const case_t cases[] = {
        {"*", "any"},
        {"\"Pz8-." DIGEST "\"", "context ?\?>"},
        {"W/\"YQ." DIGEST "\"", "context a"},
        {"\"~0123456789abcdef." DIGEST "\"", "hash 123456789abcdef"},
        {"\"~0123." DIGEST "\"", "foreign"},
        {"YQ." DIGEST, "foreign"},
        {"\"YQ." DIGEST "0\"", "foreign"},
        {"\"." DIGEST "\"", "foreign"},
        {"\"Pz8+." DIGEST "\"", "foreign"},
        {"\"YQ." DIGEST "\", \"Yg." DIGEST "\"", "foreign"},
        {"\"33a64df551425fcc55e4d42a148795d9f25f89d4\"", "foreign"},
        {"", "foreign"},
    };
    CASES_RUN (cases, s_read);
}

Test (tag, holds_a_context_or_its_hash)
{
    static const uint8_t zeros[LIMIT_HTTP_TAG_BYTES + 1];
    cases_take (tag_make ((cw_bytes_t){"?\?>a", 4}, 255));
    cases_expect ("a short context", "\"Pz8-YQ." DIGEST "\"");
    cases_take (tag_make ((cw_bytes_t){zeros, sizeof zeros - 1}, 255));
    cases_expect ("the longest context", "\"AAAA...A." DIGEST "\"");
    char wanted[64];
    cw_bytes_t longer = {zeros, sizeof zeros};
    snprintf (wanted, sizeof wanted, "\"~%016" PRIx64 "." DIGEST "\"", tag_hash (longer));
    cases_take (tag_make (longer, 255));
    cases_expect ("a longer context", wanted);
}

Test (tag, different_responses_have_different_digests)
{
    static const cw_bytes_t values[] = {{"a", 1}, {"b", 1}, {"a", 1}, {"ab", 2}};
    uint64_t digest = tag_digest (values, 2, 0);
    cr_expect (digest != tag_digest (values, 1, 0) && digest != tag_digest (values + 1, 2, 0) &&
               digest != tag_digest (values + 3, 1, 0) && digest != tag_digest (values, 2, 1));
}
