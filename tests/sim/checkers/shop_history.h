/*  shop_history.h - the writes and contexts of shop_clients.h, as their checkers need them.
 *
 *  A key takes so few writes that a set of them is one word. Write number i puts values that name
 *  it, and adds 4 to the power of i. So a reply says which writes it shows. An *item* is the
 *  value or the add that one write makes in one field.
 *
 *  Times in ms are since 1970, and SHOP_NEVER is later than all.
 */
#ifndef CARTWHEEL_SIM_SHOP_HISTORY_H
#define CARTWHEEL_SIM_SHOP_HISTORY_H

#include "simulator/names.h"

#define SHOP_WRITES_MAX 26u /* of a key; more would exceed the limit of a count */
#define SHOP_BASES_COUNT 4u /* contexts of a key that clients keep */
#define SHOP_NEVER UINT64_MAX
#define SHOP_AT_REST (SHOP_NEVER - 1)
#define SHOP_OWN 1u /* as a set of fields: the key's own value */
#define SHOP_ALL ((1u << NAMES_FIELDS) - 1)

/*  A set of items: for each field, their writes as bits. */
typedef struct {
    uint32_t of[NAMES_FIELDS];
} shop_items_t;

/*  A context, and what its client knows by it. */
typedef struct {
    bytes_t context;      /* owned; empty: none */
    shop_items_t shown;   /* the items that a write with this context must remove */
    shop_items_t covered; /* the items that a write with this context may remove */
    uint32_t past;        /* the writes whose ends it removes, because the key was over */
    uint64_t read_us;     /* when the read of these items was sent */
    uint64_t written_us;  /* when it came as the reply to a write; 0: it is that of a read */

    /* Only one_server.h uses the fields from here on. */
    unsigned fields;  /* the fields that were read and compared, as bits */
    uint32_t mints;   /* how many mints the key had had when it was read */
    bool weak;        /* The read may have missed an acknowledged write. */
    bool over;        /* the key had an end, and showed nothing */
    bool expired;     /* The key's expiry time had passed. */
    bool has_fields;  /* The key had fields that had not ended. */
    uint64_t ends_ms; /* the key's expiry time in the reply, or 0 */
} shop_basis_t;

/*  An end that a write gives to the key, or to its values. */
typedef struct {
    uint64_t ttl_ms;  /* the ttl that the write asks for, 0 for none, or SHOP_NEVER for `persist` */
    uint64_t at_ms;   /* the earliest expiry time that a mint has had, or 0 before the first */
    uint64_t last_ms; /* the latest expiry time that a mint has had */
    /* A renewal that replaces this expiry time was acknowledged then, or never if this is 0. With
     * SHOP_AT_REST the renewal was not strict, so only a read at rest must see it. */
    uint64_t renewed_us;
    bool passed; /* The time has passed on all clocks, and was not renewed before. */
    bool holds;  /* The time has passed for the node that judged the key last. */
    bool lapsed; /* `holds` has been true at least once. */
} shop_end_t;

/*  A write, with all its tries. No field has both a put and an add. */
typedef struct {
    op_t op;
    /* The write's put_id, which is also its value. It has the key's number, and then the
     * write's. */
    uint8_t id[LIMIT_PUT_ID_BYTES];
    unsigned puts, adds, deletes; /* sets of fields; SHOP_ALL deletes the key */
    shop_end_t key_end, value_end;
    bool keep_ttl;
    bool replace;         /* checkers/blind_writes.h adds to the `basis` of such a write. */
    bool keeps_expiry;    /* At each mint, its context had the key's current expiry time. */
    bool inherits_expiry; /* It has no context, and its home was uninformed (one_server.h). */
    bool strict;
    bool by_owners; /* A default quorum of owners has acknowledged it. */
    uint8_t w;
    shop_basis_t basis;
    last_ok_t ok;
    uint32_t sent, refused; /* tries; those that were refused without an effect */
    /* The number of mints that changed a store. With more than one, the write may have twins. */
    uint32_t mints;
    uint32_t outdates; /* the writes whose `key_end` its mint has replaced, as bits */
    uint64_t sent_us;  /* when the first try was sent */
    uint64_t tried_us; /* when the last try was sent */
    uint64_t acked_us; /* when a node first answered `ok`, or 0 */
    uint64_t done_us;  /* when the client got an `ok`, after which it sends no further try */
    bool forfeit;      /* w disks of its key were lost since (checkers/lost_disks.h) */
} shop_write_t;

/*  The key on one server (checkers/one_server.h). */
typedef struct {
    bool left;                /* the history has more than one legal outcome */
    const shop_write_t *last; /* the write that was applied last, or NULL */
    bool anew;                /* The write that was applied last began a new key. */
    shop_items_t items;       /* the key's items, also those that have ended */
    uint64_t end_ms;          /* the key's expiry time */
    uint64_t began_ms;        /* when the previous lifetime expired; a slow clock still shows it */
    uint64_t ends_ms[NAMES_FIELDS][SHOP_WRITES_MAX]; /* each item's own expiry time */
} shop_server_t;

typedef struct shop_key {
    shop_write_t writes[SHOP_WRITES_MAX];
    uint32_t count;
    uint32_t mints;                       /* the number of mints of all the key's writes */
    shop_basis_t bases[SHOP_BASES_COUNT]; /* the newest first */
    shop_server_t server;
    uint32_t lost;       /* disks with it that were lost since its owners were equal */
    uint64_t unsure_us;  /* until then an owner may have answered from an older folder */
    uint8_t unnoticed;   /* the LOSS_ bits of the last loss that has set `unsure_us` */
    uint64_t watched_us; /* the last look of checkers/shop_space.h */
    uint64_t planned_us; /* when checkers/shop_space.h first found the plan of a fold, or 0 */
} shop_key_t;

typedef struct {
    shop_key_t *keys;        /* one for each key of the plan, owned */
    uint64_t wrong_clock_us; /* when a coordinator or a replica last went by a wrong time */
    uint64_t behind_ms;      /* the most by which such a time has been behind the true time */
} shop_history_t;

/*  Adds an empty history to the run. It follows lost disks and wrong clocks by itself. */
void shop_history_begin (sim_t *sim);
shop_history_t *shop_history_of (const sim_t *sim);
/*  Returns the history of the key with this number. */
shop_key_t *shop_history_key (const sim_t *sim, uint32_t key);

/*  A copy that owns its context. */
shop_basis_t shop_history_copy (const shop_basis_t *basis);
/*  Keeps a copy as the newest context of the key. */
void shop_history_learn (shop_key_t *key, const shop_basis_t *basis);

/*  Whether any two default quorums meet. The shop's checkers know neither which regions meet, nor
 *  the default quorums of a changing n. */
bool shop_history_knows_quorums (const sim_t *sim);
/*  Whether a request that was sent at `sent_us` reads all strict writes acknowledged before. */
bool shop_history_is_sure (const shop_key_t *key, bool strict, uint64_t sent_us);
/*  Whether the write is not forfeit, and owners have acknowledged it before `sent_us`. */
bool shop_history_precedes (const shop_write_t *write, uint64_t sent_us);

/*  Returns true if a node has gone by a wrong time since `since_us`. */
bool shop_history_was_wrong (const sim_t *sim, uint64_t since_us);
/*  Returns true if a clock has been wrong since the key's first write. */
bool shop_history_is_skewed (const sim_t *sim, const shop_key_t *key);
/*  A node judges the key by `wall_ms`, with all renewals that were acknowledged before `knows_us`.
 *  Notes the ends that it may act on. */
void shop_history_lapse (const sim_t *sim, shop_key_t *key, uint64_t wall_ms, uint64_t knows_us);

#endif
