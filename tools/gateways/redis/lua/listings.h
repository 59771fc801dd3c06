/*  listings.h - finds out whether a script depends on the order of a hash's fields.
 *
 *  Redis lists a small hash in the order in which its fields were made, and the store does not know
 *  that order. So a script that has listed several fields runs again in *trials*, with the list
 *  reversed and rotated. All rotations of a small hash put each field into each place. Each trial
 *  must leave the first run's key and result, with these allowances:
 *  - A script may hand a listing on. Any other list may change its order only if its entries name
 *    their fields, since a client that gets bare values must read them by position.
 *  - A JSON object has no order, so a trial gets the first run's text for an equal value.
 *  - A sum of fractions may differ behind its 14th digit.
 *
 *  Redis promises no order for a set, but for a small one of integers. A script gets that order.
 */
#ifndef CARTWHEEL_LISTINGS_H
#define CARTWHEEL_LISTINGS_H

#include "sandbox.h"
#include "tools/common/key_copy.h"

/*  The state of all runs of one command. It begins zeroed, but for `before`. */
typedef struct {
    const key_copy_t *before; /* the key before the script */
    size_t trial;             /* 0: the first run */
    /* Internal: */
    const key_copy_t *key; /* of this run, once it has listed several fields */
    size_t max_fields;     /* of a listing in the first run */
    uint64_t result, first_result;
    struct memo *memos; /* texts of the first run; sorted before the first trial */
    size_t memos_count, memos_bytes;
} listings_t;

void listings_clear (listings_t *self);
/*  Begins the next trial, and returns false if none is left. If the script is `slow`, it gets only
 *  the first two. */
bool listings_begin_trial (listings_t *self, bool slow);
/*  Returns true if this trial has had the first run's result. */
bool listings_same_result (const listings_t *self);
bool listings_same_key (const key_copy_t *first, const key_copy_t *other);

/* ---- inside a run; these may raise an error ---- */

/*  Takes the reply to a command before Lua gets it. A trial gets the first run's random fields. */
void listings_repeat_draw (listings_t *self, bytes_t command, buffer_t *reply);
/*  Gives the reply on top of the stack this run's order, if it is a listing. The command's words
 *  are at the bottom of the stack. */
void listings_arrange (listings_t *self, lua_State *lua, const key_copy_t *key);
/*  Takes a value and its JSON on top of the stack. A trial may get another text. */
void listings_note_json (listings_t *self, lua_State *lua);
/*  Takes the script's result on top of the stack, which has been accepted as a reply. */
void listings_note_result (listings_t *self, lua_State *lua);

#endif
