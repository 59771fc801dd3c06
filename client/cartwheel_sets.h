/*  cartwheel_sets.h - the part of cartwheel.h that takes a key as a set, or as a sorted set.
 *
 *  A member is a field, and has two spellings. Native clients store it under its own name, with an
 *  empty value: add one with cw_put_with or cw_write. The Redis gateway puts the bytes FF 's'
 *  before the name, or FF 'z' in a sorted set. These calls know both. Only cw_each_member downloads
 *  the whole set. Each returns CW_UNAVAILABLE if none of the key's owners answers.
 */
#ifndef CARTWHEEL_CLIENT_SETS_H
#define CARTWHEEL_CLIENT_SETS_H

#ifndef CARTWHEEL_CLIENT_H
#error "include cartwheel.h instead"
#endif

/*  Calls `visit` once with the name of each member. Returns CW_NOT_FOUND if there is none.
 *  `options` is that of a get, and may be NULL. */
cw_status_t cw_each_member (cw_client_t *self, const void *key, size_t key_size,
                            const cw_options_t *options, cw_visit_t *visit, void *argument);
/*  Returns CW_OK if the set has the member, and CW_NOT_FOUND if not. */
cw_status_t cw_member_exists (cw_client_t *self, const void *key, size_t key_size,
                              const void *member, size_t member_size);
/*  Like cw_remove_field, for both spellings of a member. They go in one write. */
cw_status_t cw_remove_member (cw_client_t *self, const void *key, size_t key_size,
                              const void *member, size_t member_size);

/* ---- ranks ---- */

/*  A field's score is its count, plus its newest value if that is a number. It may be infinite. */
typedef struct {
    cw_bytes_t name;
    double score;
} cw_scored_t;

/*  Initialise with {0}; each call frees the previous contents. */
typedef struct {
    cw_scored_t *items; /* the highest score first; of equal ones, the greater name */
    size_t count;
    cw_result_t result; /* of the get; it owns the names */
} cw_top_t;

/*  Frees the contents and zeroes the struct. May be called twice. */
void cw_top_clear (cw_top_t *top);

/*  Reads up to `count` fields with the highest scores. A missing key gives CW_OK and no items.
 *  `options` is that of a get, and may be NULL. */
cw_status_t cw_top (cw_client_t *self, const void *key, size_t key_size, size_t count,
                    const cw_options_t *options, cw_top_t *top);
/*  `rank` receives a field's place in that order, 0 for the highest. Returns CW_NOT_FOUND if the
 *  key has no such name. */
cw_status_t cw_rank (cw_client_t *self, const void *key, size_t key_size, const void *name,
                     size_t name_size, const cw_options_t *options, size_t *rank);

#endif
