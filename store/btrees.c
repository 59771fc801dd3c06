/*  btrees.c - see btrees.h. */
#include "btrees.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "pieces.h"

#define ROOM_BYTES_LEAST 4096u
#define ROOM_BYTES_KEPT (1024u * 1024) /* a buffer that grew past this is not kept */

/* A row of STORE_SLOTS, committed with the first piece. Release 0.3.0 would drop pieces as damaged
 * records. It cannot decode this row, and so refuses to start. */
#define GUARD_KEY "pieces"
#define GUARD_VALUE "this folder needs Cartwheel 0.4.0 or later"

/*  Memory that Berkeley DB copies a key or a value into. */
typedef struct {
    uint8_t *data;
    size_t size; /* used */
    size_t capacity;
} room_t;

typedef struct {
    DB *db;
    DBC *cursor; /* in the transaction, or NULL */
    uint32_t page_bytes;
    bool cuts;     /* its values may be in pieces */
    room_t key;    /* read last; PIECES_MOST zeros follow it */
    bool current;  /* the two fields below still hold for that key */
    piece_t first; /* the tag of the key's entry */
    unsigned held; /* entries that were read from there on; the cursor is on the last */
} btree_t;

struct btrees {
    DB_ENV *env;
    DB_TXN *batch; /* open, or NULL */
    bool changed;  /* the batch holds a change */
    bool looked;   /* GUARD_KEY was looked up */
    bool guarded;  /* GUARD_KEY exists: there may be pieces */
    btree_t trees[STORE_DATABASES];
    room_t key;    /* of the entry that a cursor has stepped to */
    room_t value;  /* lent to the caller */
    room_t former; /* a value that a write replaces */
    room_t piece;  /* being read or written */
};

/* ---- memory and cursors ---- */

static void s_grow (room_t *room, size_t least)
{
    if (room->capacity >= least)
        return;
    room->capacity = least > ROOM_BYTES_LEAST ? least : ROOM_BYTES_LEAST;
    room->data = memory_resize (room->data, room->capacity, 1);
}

/*  Empties a room for at least so many bytes. */
static DBT s_room (room_t *room, size_t least)
{
    if (room->capacity < least || room->capacity > ROOM_BYTES_KEPT) {
        free (room->data);
        *room = (room_t){0};
        s_grow (room, least);
    }
    return (DBT){.data = room->data, .ulen = (uint32_t) room->capacity, .flags = DB_DBT_USERMEM};
}

static bytes_t s_view (const room_t *room)
{
    return bytes_view (room->data, room->size);
}

static DBT s_lend (bytes_t bytes)
{
    return (DBT){.data = bytes.data, .size = (uint32_t) bytes.size};
}

static void s_set_key (btree_t *tree, bytes_t key)
{
    s_grow (&tree->key, key.size + PIECES_MOST);
    memcpy (tree->key.data, key.data, key.size);
    memset (tree->key.data + key.size, 0, PIECES_MOST);
    tree->key.size = key.size;
}

static bytes_t s_piece_key (const btree_t *tree, unsigned index)
{
    return bytes_view (tree->key.data, tree->key.size + index);
}

static int s_cursor_open (btrees_t *self, btree_t *tree)
{
    if (tree->cursor)
        return 0;
    int error = self->batch ? 0 : self->env->txn_begin (self->env, NULL, &self->batch, 0);
    if (!error)
        error = tree->db->cursor (tree->db, self->batch, &tree->cursor, 0);
    /* Without this flag each call works on a copy of the cursor, to keep its position after an
     * error. That adds a third to the instructions of a get. The flag is in db.h but not in the
     * manual; DB->get and DB->put set it too, but cannot step to the next piece. */
    if (!error)
        tree->cursor->flags |= DBC_TRANSIENT;
    return error;
}

static int s_cursor_close (btree_t *tree)
{
    DBC *cursor = tree->cursor;
    tree->cursor = NULL;
    tree->current = false;
    return cursor ? cursor->close (cursor) : 0;
}

/* ---- reads ---- */

/*  Moves the cursor, and reads `most` bytes (0: all) of its entry into `room`. DB_SET and
 *  DB_SET_RANGE look for `sought`. All moves but DB_SET leave the entry's key in self->key. */
static int s_move (btrees_t *self, btree_t *tree, uint32_t how, bytes_t sought, size_t most,
                   room_t *room)
{
    DBT key = how == DB_SET ? s_lend (sought) : s_room (&self->key, sought.size + 1);
    DBT entry = s_room (room, 1);
    if (how == DB_SET_RANGE) {
        memcpy (key.data, sought.data, sought.size);
        key.size = (uint32_t) sought.size;
    }
    for (;; how = DB_CURRENT) { /* a transient cursor has moved even if the room was too small */
        entry.flags |= most > 0 ? DB_DBT_PARTIAL : 0;
        entry.dlen = (uint32_t) most;
        int error = tree->cursor->get (tree->cursor, &key, &entry, how);
        if (error != DB_BUFFER_SMALL) {
            self->key.size = how == DB_SET ? 0 : key.size;
            room->size = entry.size;
            return error;
        }
        key = s_room (&self->key, key.size);
        entry = s_room (room, entry.size);
    }
}

static piece_t s_tag (const btree_t *tree, bytes_t key, const room_t *room)
{
    bytes_t entry = s_view (room);
    return tree->cuts && pieces_ambiguous (entry) ? pieces_decode (key, entry) : (piece_t){0};
}

/*  The value in a room, behind the tag of its first piece. */
static bytes_t s_value (const btree_t *tree, const room_t *room)
{
    size_t tag = tree->first.count > 0 ? PIECES_TAG_BYTES : 0;
    return bytes_view (room->data + tag, room->size - tag);
}

/*  Appends the other pieces of tree->key to the first one in `room`. A missing piece ends the
 *  value. */
static int s_gather (btrees_t *self, btree_t *tree, room_t *room)
{
    for (tree->held = 1; tree->held < tree->first.count; tree->held++) {
        int error = s_move (self, tree, DB_NEXT, (bytes_t){0}, tree->page_bytes, &self->piece);
        if (error && error != DB_NOTFOUND)
            return error;
        bytes_t key = s_piece_key (tree, tree->held);
        if (error || !bytes_equal (s_view (&self->key), key) ||
            s_tag (tree, key, &self->piece).index != tree->held) {
            error =
                s_move (self, tree, DB_SET, s_piece_key (tree, tree->held - 1), 1, &self->piece);
            return error == DB_NOTFOUND ? DB_VERIFY_BAD : error; /* keys are out of order */
        }
        size_t size = self->piece.size - PIECES_TAG_BYTES;
        s_grow (room, room->size + size);
        memcpy (room->data + room->size, self->piece.data + PIECES_TAG_BYTES, size);
        room->size += size;
    }
    return 0;
}

/*  Makes a key current, present or not, and reads its value. `most` limits the first entry (0: no
 *  limit). */
static int s_find (btrees_t *self, btree_t *tree, bytes_t key, size_t most, room_t *room)
{
    int error = s_cursor_open (self, tree);
    if (error)
        return error;
    s_set_key (tree, key);
    tree->current = true;
    tree->first = (piece_t){0};
    tree->held = 0;
    error = s_move (self, tree, DB_SET, key, most, room);
    if (error)
        return error == DB_NOTFOUND ? 0 : error;
    tree->first = s_tag (tree, key, room);
    tree->held = 1;
    return tree->first.count > 1 && tree->first.index == 0 ? s_gather (self, tree, room) : 0;
}

/*  Whether the current key has a value. Its entry may be a piece of a shorter key instead. */
static bool s_present (const btree_t *tree)
{
    return tree->held > 0 && tree->first.index == 0;
}

int btrees_get (btrees_t *self, store_database_t database, bytes_t key, bytes_t *value)
{
    btree_t *tree = &self->trees[database];
    int error = s_find (self, tree, key, 0, &self->value);
    if (error || !s_present (tree))
        return error ? error : DB_NOTFOUND;
    *value = s_value (tree, &self->value);
    return 0;
}

int btrees_scan (btrees_t *self, store_database_t database, bytes_t first, bytes_t end,
                 size_t prefix, store_visit_fn *visit, void *argument)
{
    btree_t *tree = &self->trees[database];
    size_t most = prefix > 0 ? prefix + PIECES_TAG_BYTES : 0;
    int error = s_cursor_open (self, tree);
    tree->current = false;
    for (uint32_t how = first.size > 0 ? DB_SET_RANGE : DB_FIRST; !error; how = DB_NEXT) {
        error = s_move (self, tree, how, first, most, &self->value);
        bytes_t key = s_view (&self->key);
        if (error || (end.size > 0 && bytes_compare (key, end) >= 0))
            break;
        tree->first = s_tag (tree, key, &self->value);
        if (tree->first.index > 0 ||
            (database == STORE_SLOTS && bytes_equal (key, bytes_text (GUARD_KEY))))
            continue;
        if (tree->first.count > 1 && self->value.size != most) {
            s_set_key (tree, key);
            key = s_view (&tree->key);
            error = s_gather (self, tree, &self->value);
        }
        bytes_t value = s_value (tree, &self->value);
        if (prefix > 0 && value.size > prefix)
            value.size = prefix;
        if (error || !visit (argument, key, value))
            break;
    }
    return error == DB_NOTFOUND ? 0 : error;
}

/* ---- writes ---- */

static bool s_is_current (const btree_t *tree, bytes_t key)
{
    return tree->current && bytes_equal (key, s_view (&tree->key));
}

/*  Makes a key the current one for a write, unless a read has just done so. */
static int s_seek (btrees_t *self, btree_t *tree, bytes_t key)
{
    return s_is_current (tree, key) ? 0 : s_find (self, tree, key, PIECES_TAG_BYTES, &self->former);
}

/*  Writes one entry: with DB_CURRENT where the cursor is, with DB_KEYLAST after a search. */
static int s_store (btrees_t *self, btree_t *tree, bytes_t key, bytes_t entry, uint32_t how)
{
    DBT key_dbt = s_lend (key), entry_dbt = s_lend (entry);
    int error = s_cursor_open (self, tree);
    tree->current = false;
    return error ? error : tree->cursor->put (tree->cursor, &key_dbt, &entry_dbt, how);
}

/*  Deletes the entry under the cursor. It leaves its page when the cursor is closed. */
static int s_erase (btree_t *tree)
{
    int error = tree->cursor->del (tree->cursor, 0);
    return error ? error : s_cursor_close (tree);
}

/*  Deletes the pieces of tree->key with `from` <= index < `to`. Entries of other keys stay. */
static int s_erase_pieces (btrees_t *self, btree_t *tree, unsigned from, unsigned to)
{
    for (unsigned i = from; i < to; i++) {
        bytes_t key = s_piece_key (tree, i);
        int error = s_cursor_open (self, tree);
        if (!error)
            error = s_move (self, tree, DB_SET, key, PIECES_TAG_BYTES, &self->piece);
        if (!error && s_tag (tree, key, &self->piece).index == i)
            error = s_erase (tree);
        if (error && error != DB_NOTFOUND)
            return error;
    }
    return 0;
}

/*  The entry for one piece of a value; good until the next read. */
static bytes_t s_entry (btrees_t *self, bytes_t value, unsigned index, pieces_plan_t plan)
{
    if (plan.count == 1 && !pieces_ambiguous (value))
        return value;
    uint8_t *data = s_room (&self->piece, PIECES_TAG_BYTES + value.size).data;
    return pieces_encode (data, value, plan, index);
}

/*  Overwrites the current key's entries with the first pieces, backwards from the
 *  cursor. */
static int s_overwrite (btrees_t *self, btree_t *tree, bytes_t value, pieces_plan_t plan)
{
    if (tree->held == 0)
        return s_store (self, tree, s_view (&tree->key), s_entry (self, value, 0, plan),
                        DB_KEYLAST);
    int error = 0;
    for (unsigned i = tree->held; i-- > 0 && !error;) {
        if (i < plan.count)
            error = s_store (self, tree, s_piece_key (tree, i), s_entry (self, value, i, plan),
                             DB_CURRENT);
        if (i > 0 && !error)
            error = s_move (self, tree, DB_PREV, (bytes_t){0}, 1, &self->piece);
    }
    return error;
}

/*  Replaces the current key's value. It stays whole if another record has the key of a piece. */
static int s_replace (btrees_t *self, btree_t *tree, bytes_t value, pieces_plan_t plan)
{
    int error = s_overwrite (self, tree, value, plan);
    for (unsigned i = tree->held > 0 ? tree->held : 1; i < plan.count && !error; i++) {
        DBT key = s_lend (s_piece_key (tree, i)), entry = s_lend (s_entry (self, value, i, plan));
        error = tree->db->put (tree->db, self->batch, &key, &entry, DB_NOOVERWRITE);
    }
    if (error != DB_KEYEXIST)
        return error ? error : s_erase_pieces (self, tree, plan.count, tree->first.count);
    bytes_t whole = s_entry (self, value, 0, pieces_whole (value.size));
    error = s_store (self, tree, s_view (&tree->key), whole, DB_KEYLAST);
    return error ? error : s_erase_pieces (self, tree, 1, PIECES_MOST);
}

/*  The current key's entry is a piece of a shorter key. Stores that key's value whole, and returns
 *  to `key`. */
static int s_evict (btrees_t *self, btree_t *tree, bytes_t key)
{
    bytes_t owner = bytes_view (key.data, key.size - tree->first.index);
    int error = s_find (self, tree, owner, 0, &self->former);
    if (!error && s_present (tree)) {
        bytes_t value = s_value (tree, &self->former);
        error = s_replace (self, tree, value, pieces_whole (value.size));
    }
    return error ? error : s_seek (self, tree, key);
}

/*  Runs at the first put and not at the open, so a folder with a damaged slots.db can still be
 *  exported. */
static int s_find_guard (btrees_t *self)
{
    btree_t *slots = &self->trees[STORE_SLOTS];
    int error = s_seek (self, slots, bytes_text (GUARD_KEY));
    self->looked = true;
    self->guarded = s_present (slots);
    return error;
}

int btrees_put (btrees_t *self, store_database_t database, bytes_t key, bytes_t value)
{
    btree_t *tree = &self->trees[database];
    pieces_plan_t plan = pieces_plan (tree->page_bytes, key.size, value.size);
    int error = self->looked ? 0 : s_find_guard (self);
    if (error)
        return error;
    self->changed = true;
    if (!tree->cuts || (!self->guarded && plan.count == 1 && !pieces_ambiguous (value))) {
        bool there = s_is_current (tree, key) && tree->held == 1;
        return s_store (self, tree, key, value, there ? DB_CURRENT : DB_KEYLAST);
    }
    if (!self->guarded)
        error = s_store (self, &self->trees[STORE_SLOTS], bytes_text (GUARD_KEY),
                         bytes_text (GUARD_VALUE), DB_KEYLAST);
    self->guarded = true;
    if (!error)
        error = s_seek (self, tree, key);
    if (!error && tree->first.index > 0)
        error = s_evict (self, tree, key);
    return error ? error : s_replace (self, tree, value, plan);
}

int btrees_delete (btrees_t *self, store_database_t database, bytes_t key)
{
    btree_t *tree = &self->trees[database];
    int error = s_seek (self, tree, key);
    if (error || !s_present (tree))
        return error;
    self->changed = true;
    error = s_erase (tree); /* the last that is held */
    if (!error)
        error = s_erase_pieces (self, tree, 0, tree->held - 1);
    return error ? error : s_erase_pieces (self, tree, tree->held, tree->first.count);
}

/* ---- the transaction ---- */

static int s_cursors_close (btrees_t *self)
{
    int first = 0;
    for (int i = 0; i < STORE_DATABASES; i++) {
        int error = s_cursor_close (&self->trees[i]);
        first = first ? first : error;
    }
    return first;
}

bool btrees_changed (const btrees_t *self)
{
    return self->changed;
}

int btrees_commit (btrees_t *self, uint32_t flags)
{
    assert (self->changed);
    int error = s_cursors_close (self);
    if (error)
        return error;
    error = self->batch->commit (self->batch, flags);
    self->batch = NULL;
    self->changed = false;
    return error;
}

int btrees_open (btrees_t **self_p, DB_ENV *env, DB *const *databases)
{
    btrees_t *self = *self_p = memory_new (1, sizeof *self);
    int error = 0;
    self->env = env;
    for (int i = 0; i < STORE_DATABASES && !error; i++) {
        btree_t *tree = &self->trees[i];
        tree->db = databases[i];
        tree->cuts = i == STORE_DATA || i == STORE_HINTS;
        error = tree->db->get_pagesize (tree->db, &tree->page_bytes);
    }
    return error;
}

void btrees_destroy (btrees_t **self_p)
{
    btrees_t *self = *self_p;
    if (!self)
        return;
    s_cursors_close (self);
    if (self->batch)
        self->batch->abort (self->batch);
    for (int i = 0; i < STORE_DATABASES; i++)
        free (self->trees[i].key.data);
    free (self->key.data);
    free (self->value.data);
    free (self->former.data);
    free (self->piece.data);
    free (self);
    *self_p = NULL;
}
