/*  test_seen.c - whether a resent write has been stored, or would replace a newer one. */
#include "core/hash.h"
#include "core/key/object.h"
#include "tests/tools/cases.h"
#include "tools/gateways/http/seen.h"

#define FIRST "first put's id.."
#define OTHER "another put's id"

typedef struct {
    const char *put_id, *field;
    bool latest; /* the policy is last-write-wins */
    bool seen;   /* the write has the context of the stored one */
    seen_verdict_t wanted;
} seen_case_t;

/*  The key has one value, from the put FIRST. */
static seen_verdict_t s_judge (const seen_case_t *row)
{
    object_t empty = {0}, state;
    context_t unseen = {0}, reply;
    write_t put = {.context = &unseen,
                   .put_id = bytes_text (FIRST),
                   .dot = {1, 1},
                   .flags = row->latest ? SIBLING_LATEST : 0};
    object_mint (&empty, &put, &state, &reply);
    get_reply_t got = {0};
    GIVE (get_reply, &got, status, bytes_text ("ok"));
    GIVE (get_reply, &got, object, object_encode (&state));
    buffer_t frame;
    buffer_init (&frame, 1024);
    cr_assert_eq (codec_encode (&get_reply_schema, &got, &frame), 0);
    bytes_t context = context_seal (row->seen ? &reply : &unseen, hash_bytes (bytes_text ("k")),
                                    (seen_times_t){0});
    cw_call_t call = {.key = {"k", 1},
                      .options = {.context = {context.data, context.size},
                                  .put_id = (const uint8_t *) row->put_id},
                      .result.reply = {frame.data, frame.size}};
    seen_verdict_t verdict = seen_judge (&call, (cw_bytes_t){row->field, strlen (row->field)});
    bytes_clear (&context);
    buffer_clear (&frame);
    codec_clear (&get_reply_schema, &got);
    context_clear (&reply);
    object_clear (&state);
    return verdict;
}

Test (seen, judges_a_resend)
{
    static const seen_case_t cases[] = {
        {FIRST, "", false, false, SEEN_STORED},   {FIRST, "", true, false, SEEN_STORED},
        {FIRST, "f", false, false, SEEN_NEITHER}, {OTHER, "", false, false, SEEN_NEITHER},
        {OTHER, "", true, false, SEEN_OVERTAKEN}, {OTHER, "", true, true, SEEN_NEITHER},
        {OTHER, "f", true, false, SEEN_NEITHER},
    };
    EACH_ROW (row, cases)
        cr_expect_eq (s_judge (row), row->wanted, "row %td", row - cases);
}
