/*  sibling.c - see sibling.h. */
#include "sibling.h"

/*  Replaces the put_id, which otherwise has 16 bytes or none. So a program that does not know
 *  SIBLING_DAMAGED refuses the state, and does not return its bytes as a value. */
static const char s_damaged_id[] = "damaged";

/*  Of a fold, a mark or an end. */
static bool s_sound_form (const sibling_t *sibling)
{
    if (sibling->flags == (SIBLING_FOLD | SIBLING_DELETED) ||
        sibling->flags == (SIBLING_FOLD | SIBLING_SHARE))
        return sibling->value.size > FOLD_BYTES && sibling->value.size % FOLD_BYTES == 0 &&
               sibling->ends == 0;
    if (sibling->flags == (SIBLING_MARK | SIBLING_DELETED))
        return sibling->value.size == MARK_BYTES && sibling->ends == 0;
    return sibling->flags == (SIBLING_EXPIRY | SIBLING_DELETED) &&
           sibling->value.size == EXPIRY_BYTES && sibling->ends == 0 && sibling->field.size == 0;
}

bool sibling_is_sound (const sibling_t *sibling)
{
    if (sibling->flags & (SIBLING_FOLD | SIBLING_MARK | SIBLING_EXPIRY) && !s_sound_form (sibling))
        return false;
    if (sibling->flags & SIBLING_DAMAGED)
        return bytes_equal (sibling->put_id, bytes_text (s_damaged_id));
    if ((sibling->flags & (SIBLING_SHARE | SIBLING_FOLD)) == SIBLING_SHARE &&
        sibling->value.size != SHARE_BYTES)
        return false;
    return sibling->put_id.size == 0 || sibling->put_id.size == LIMIT_PUT_ID_BYTES;
}

uint8_t sibling_latest_flags (bool deletes)
{
    return deletes ? SIBLING_LATEST | SIBLING_DELETED : SIBLING_LATEST;
}

sibling_t sibling_make_damage (bytes_t record, dot_t dot)
{
    bytes_t kept = bytes_lend (record);
    if (kept.size > LIMIT_VALUE_BYTES)
        kept.size = LIMIT_VALUE_BYTES;
    return (sibling_t){
        .dot = dot, .put_id = bytes_text (s_damaged_id), .flags = SIBLING_DAMAGED, .value = kept};
}
