/*  states.c - see states.h. */
#include "states.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "actors/replica/records.h"
#include "core/key/key_expiry.h"
#include "messages/minmax.h"
#include "session.h"

constexpr size_t SIBLINGS_MAX = 400;
constexpr size_t FIELD_BYTES = 6;
constexpr size_t CORPUS_BYTES = 3u << 20; /* exceeds the largest record that is compressed */

/*  A state that is being changed. It borrows from the former record, the corpus and itself. */
typedef struct {
    rng_t *rng;
    object_t object;
    dot_t dot; /* the newest */
    sibling_t siblings[SIBLINGS_MAX];
    char fields[SIBLINGS_MAX][FIELD_BYTES + 1];
    uint64_t put_id[2];
    uint8_t expiry[EXPIRY_BYTES];
    buffer_t edited;
} draft_t;

/* ---- values ---- */

/*  Returns a view of JSON, or of random bytes. Neither has the first byte of a zstd frame. */
static bytes_t s_bytes (rng_t *rng, size_t size, bool random)
{
    static const char *const words[] = {"name", "price", "color", "article", "stock", "visited"};
    static uint8_t corpus[2][CORPUS_BYTES + 64];
    if (corpus[0][0] == 0) {
        rng_t fixed;
        rng_seed (&fixed, 1);
        for (size_t at = 0; at < CORPUS_BYTES;)
            at += (size_t) snprintf ((char *) corpus[0] + at, 64, "{\"%s\":\"%s %u\"},",
                                     words[rng_below (&fixed, 6)], words[rng_below (&fixed, 6)],
                                     (unsigned) rng_below (&fixed, 5000));
        for (size_t at = 0; at < CORPUS_BYTES; at += 8)
            memcpy (corpus[1] + at, &(uint64_t){rng_next (&fixed)}, 8);
        for (uint8_t *at = corpus[1];
             (at = memchr (at, 0x28, CORPUS_BYTES - (size_t) (at - corpus[1])));)
            *at = 0x29;
    }
    return bytes_view (corpus[random] + rng_below (rng, CORPUS_BYTES - size), size);
}

/*  Half of the sizes put the value or its record close to a limit of one of the stored forms. */
static bytes_t s_value (rng_t *rng)
{
    static const size_t limits[] = {256, 512, 1024, 2048, 4096, 8192, 16384, 65536};
    size_t index = rng_below (rng, 1 + rng_below (rng, 8)); /* mostly a small one */
    size_t limit = rng_below (rng, 500) == 0 ? 2u << 20 : limits[index];
    size_t size = rng_below (rng, 2) ? limit + 8 - rng_below (rng, 160)
                                     : rng_below (rng, 2 * MIN_OF (limit, 1u << 20));
    return s_bytes (rng, size, rng_below (rng, 4) == 0);
}

/* ---- changes ---- */

/*  Removes the expiry version, or else the value of a field. Returns the removed value. */
static bytes_t s_remove (draft_t *self, bytes_t field, bool expiry)
{
    sibling_list_t *list = &self->object.siblings;
    for (size_t i = 0; i < list->count; i++) {
        sibling_t found = list->items[i];
        if (sibling_is (&found, KIND_EXPIRY) != expiry || !bytes_equal (found.field, field))
            continue;
        memmove (&list->items[i], &list->items[i + 1], (--list->count - i) * sizeof found);
        return found.value;
    }
    return (bytes_t){0};
}

static void s_write (draft_t *self, sibling_t sibling)
{
    s_remove (self, sibling.field, sibling_is (&sibling, KIND_EXPIRY));
    self->dot.counter++;
    sibling.dot = self->dot;
    sibling.hlc = (SESSION_MS + self->dot.counter) << 16;
    sibling.put_id = bytes_view (self->put_id, sibling.flags == 0 ? sizeof self->put_id : 0);
    self->siblings[self->object.siblings.count++] = sibling;
}

/*  Replaces a piece of the value by a longer or a shorter one. */
static void s_edit (draft_t *self)
{
    bytes_t value = s_remove (self, (bytes_t){0}, false);
    size_t max = rng_below (self->rng, 4) == 0 ? 3000 : 40;
    size_t at = rng_below (self->rng, value.size + 1);
    size_t behind = at + rng_below (self->rng, MIN_OF (max, value.size - at) + 1);
    bytes_t piece = s_bytes (self->rng, rng_below (self->rng, max), rng_below (self->rng, 8) == 0);
    buffer_append (&self->edited, value.data, value.size);
    self->edited.size = at;
    buffer_append (&self->edited, piece.data, piece.size);
    if (behind < value.size)
        buffer_append (&self->edited, value.data + behind, value.size - behind);
    s_write (self, (sibling_t){.value = buffer_view (&self->edited)});
}

static void s_renew (draft_t *self)
{
    bytes_write_number (self->expiry, SESSION_MS + 1000 * self->dot.counter, EXPIRY_BYTES);
    s_write (self, (sibling_t){.flags = SIBLING_DELETED | SIBLING_EXPIRY,
                               .value = bytes_view (self->expiry, EXPIRY_BYTES)});
}

/*  Sets or removes so many fields. The own value goes, so that none dominates the record. */
static void s_change_fields (draft_t *self, size_t count)
{
    bool removes = rng_below (self->rng, 4) == 0;
    s_remove (self, (bytes_t){0}, false);
    for (size_t i = 0; i < count; i++) {
        size_t number = rng_below (self->rng, SIBLINGS_MAX - 2);
        snprintf (self->fields[number], sizeof *self->fields, "sku%03zu", number % 1000);
        bytes_t field = bytes_view (self->fields[number], FIELD_BYTES);
        if (removes)
            s_remove (self, field, false);
        else
            s_write (self,
                     (sibling_t){.field = field,
                                 .value = s_bytes (self->rng, rng_below (self->rng, 60), false)});
    }
}

static void s_change (draft_t *self)
{
    uint64_t dice = rng_below (self->rng, 20);
    bool is_map = object_has_fields (&self->object);
    if (dice < 4) {
        self->object.siblings.count *= rng_below (self->rng, 2);
        s_write (self, (sibling_t){.value = s_value (self->rng),
                                   .ends = rng_below (self->rng, 2) * SESSION_MS});
    } else if (dice < 9)
        s_renew (self);
    else if (dice < 10)
        s_change_fields (self, 1 + rng_below (self->rng, 300));
    else if (dice < 19 && is_map)
        s_change_fields (self, 1);
    else if (dice < 19)
        s_edit (self);
    else
        self->object.siblings.count = 0;
}

/* ---- records ---- */

static void s_begin (draft_t *self, rng_t *rng, const object_t *former)
{
    self->rng = rng;
    self->dot =
        former->context.vv.count > 0 ? former->context.vv.items[0] : (dot_t){rng_id (rng), 1};
    self->object = *former;
    self->object.context = (context_t){.vv = {.items = &self->dot, .count = 1}};
    self->object.siblings.items = self->siblings;
    for (size_t i = 0; i < former->siblings.count; i++)
        self->siblings[i] = object_lend (&former->siblings.items[i]);
    self->put_id[0] = rng_next (rng);
    self->put_id[1] = 7;
    buffer_init (&self->edited, SIZE_MAX);
}

static bytes_t s_record (const object_t *object)
{
    buffer_t buffer;
    stored_t record;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (records_encode (object, &buffer, &record), 0);
    records_set_time (&record, object, SESSION_MS);
    record_head (&record, buffer.data);
    return buffer_take (&buffer);
}

bytes_t states_first (rng_t *rng)
{
    draft_t draft;
    s_begin (&draft, rng, &(object_t){0});
    s_write (&draft, (sibling_t){.value = s_bytes (rng, 300 + rng_below (rng, 500), false)});
    return s_record (&draft.object);
}

bytes_t states_next (rng_t *rng, bytes_t record)
{
    draft_t draft;
    stored_t stored = {0};
    object_t former;
    cr_assert (record.size == 0 || record_decode (record, &stored, NULL) == 0);
    cr_assert_eq (object_decode (stored.object, &former), 0);
    bool commits = former.proposal.size > 0;
    if (commits) {
        bytes_t proposal = former.proposal;
        object_clear (&former);
        cr_assert_eq (object_decode (proposal, &former), 0);
    }
    s_begin (&draft, rng, &former);
    bool proposes = !commits && rng_below (rng, 6) == 0;
    if (proposes) {
        former.promise_us = draft.object.promise_us = SESSION_MS * 1000 + draft.dot.counter;
        former.accepted_us = draft.object.accepted_us = former.promise_us;
    }
    if (!commits)
        s_change (&draft);
    object_t proposing = former;
    proposing.proposal = proposes ? object_encode (&draft.object) : (bytes_t){0};
    bytes_t next = s_record (proposes ? &proposing : &draft.object);
    bytes_clear (&proposing.proposal);
    buffer_clear (&draft.edited);
    object_clear (&former);
    return next;
}
