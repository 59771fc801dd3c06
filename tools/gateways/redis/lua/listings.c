/*  listings.c - see listings.h. */
#include "listings.h"

#include <ctype.h>
#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"
#include "messages/minmax.h"

#define ROTATED_FIELDS_COUNT 8u /* A hash of up to so many fields is tried in all rotations. */
#define INTEGERS_COUNT 512      /* Redis sorts a set of up to so many integers. */
#define SEPARATORS_COUNT 8u     /* A name at the start of a text has fewer. */
#define DRAW_ID 0u              /* The memos of HRANDFIELD have this id. */
constexpr uint64_t NUMBER_BYTES = 48;
#define LISTINGS "listings" /* The registry has the tables of this run's listings by this name. */

/* ---- what the first run leaves to the trials ---- */

typedef struct memo {
    uint64_t id;
    size_t place; /* in the first run; once they are sorted, among the memos of this id */
    bytes_t text; /* owned */
    size_t taken; /* In the first memo of an id: this trial has had so many of them. */
} memo_t;

static int s_compare_memos (const void *a, const void *b)
{
    const memo_t *left = a, *right = b;
    return left->id != right->id ? (left->id > right->id) - (left->id < right->id)
                                 : (left->place > right->place) - (left->place < right->place);
}

static void s_rewind (listings_t *self)
{
    if (self->memos_count > 0)
        qsort (self->memos, self->memos_count, sizeof *self->memos, s_compare_memos);
    for (size_t i = 0; i < self->memos_count; i++) {
        memo_t *memo = &self->memos[i];
        memo->place = i > 0 && memo[-1].id == memo->id ? memo[-1].place + 1 : 0;
        memo->taken = 0;
    }
}

/*  The first run keeps the text. A trial gets the next one that was kept for this id, or else its
 *  own. */
static bytes_t s_recall (listings_t *self, uint64_t id, bytes_t text)
{
    if (self->trial > 0 && self->memos_count > 0) {
        memo_t *first = bsearch (&(memo_t){.id = id}, self->memos, self->memos_count, sizeof *first,
                                 s_compare_memos);
        size_t next = first ? (size_t) (first - self->memos) + first->taken++ : SIZE_MAX;
        return next < self->memos_count && self->memos[next].id == id ? self->memos[next].text
                                                                      : text;
    }
    if (self->trial == 0 && self->memos_bytes < SANDBOX_BYTES) {
        self->memos = memory_grow (self->memos, self->memos_count, sizeof *self->memos);
        self->memos[self->memos_count] = (memo_t){
            .id = id, .place = self->memos_count, .text = bytes_copy (text.data, text.size)};
        self->memos_count++;
        self->memos_bytes += sizeof *self->memos + text.size;
    }
    return text;
}

void listings_clear (listings_t *self)
{
    for (size_t i = 0; i < self->memos_count; i++)
        bytes_clear (&self->memos[i].text);
    free (self->memos);
    *self = (listings_t){0};
}

bool listings_begin_trial (listings_t *self, bool slow)
{
    size_t fields = self->max_fields, trials = fields <= ROTATED_FIELDS_COUNT && !slow ? fields : 2;
    if (fields < 2 || self->trial >= (fields == 2 ? 1 : trials)) /* Two have one other order. */
        return false;
    if (self->trial++ == 0)
        self->first_result = self->result;
    s_rewind (self);
    self->key = NULL;
    self->result = 0;
    return true;
}

void listings_repeat_draw (listings_t *self, bytes_t command, buffer_t *reply)
{
    if (!resp_is (command, "hrandfield"))
        return;
    bytes_t drawn = s_recall (self, DRAW_ID, buffer_view (reply));
    if (drawn.data != reply->data) {
        reply->size = 0;
        buffer_append (reply, drawn.data, drawn.size);
    }
}

/* ---- the order of a listing ---- */

/*  Returns no bytes if the value is no string. */
static bytes_t s_text (lua_State *lua, int index)
{
    size_t size = 0;
    const char *text =
        lua_type (lua, index) == LUA_TSTRING ? lua_tolstring (lua, index, &size) : "";
    return bytes_view (text, size);
}

/*  Returns the items that the command lists for each field, or 0 if it lists no hash. In Redis, a
 *  HRANDFIELD that asks for all fields does not shuffle them. */
static int s_width (lua_State *lua, const key_copy_t *key)
{
    bytes_t command = s_text (lua, 1);
    if (resp_is (command, "hgetall") || resp_is (command, "hscan"))
        return 2;
    if (resp_is (command, "hkeys") || resp_is (command, "hvals"))
        return 1;
    if (!resp_is (command, "hrandfield") || lua_tonumber (lua, 3) < (lua_Number) key->count)
        return 0;
    return lua_objlen (lua, -1) > key->count ? 2 : 1;
}

/*  Reverses the fields from `low` to before `high` of the list on top. */
static void s_reverse (lua_State *lua, int width, int low, int high)
{
    for (high--; low < high; low++, high--)
        for (int i = 1; i <= width; i++) {
            lua_rawgeti (lua, -1, low * width + i);
            lua_rawgeti (lua, -2, high * width + i);
            lua_rawseti (lua, -3, low * width + i);
            lua_rawseti (lua, -2, high * width + i);
        }
}

/*  The first trial reverses the list on top, and the later ones rotate it by 1, 2 and so on. */
static void s_arrange_hash (listings_t *self, lua_State *lua, const key_copy_t *key, int width)
{
    int count = (int) lua_objlen (lua, -1) / width;
    if (count < 2)
        return;
    if (self->trial == 0)
        self->max_fields = MAX_OF (self->max_fields, (size_t) count);
    if (self->trial > 1) {
        int shift = (int) (self->trial - 1) % count;
        s_reverse (lua, width, 0, shift);
        s_reverse (lua, width, shift, count);
    }
    if (self->trial > 0)
        s_reverse (lua, width, 0, count);
    if (!self->key) {
        lua_newtable (lua);
        lua_newtable (lua);
        lua_pushliteral (lua, "k"); /* The collector may still free a listing. */
        lua_setfield (lua, -2, "__mode");
        lua_setmetatable (lua, -2);
        lua_setfield (lua, LUA_REGISTRYINDEX, LISTINGS);
    }
    self->key = key;
    lua_getfield (lua, LUA_REGISTRYINDEX, LISTINGS);
    lua_pushvalue (lua, -2);
    lua_pushboolean (lua, true);
    lua_rawset (lua, -3);
    lua_pop (lua, 1);
}

static int s_compare_integers (const void *a, const void *b)
{
    int64_t left = *(const int64_t *) a, right = *(const int64_t *) b;
    return (left > right) - (left < right);
}

/*  Sorts the list on top by number, if it is of a small set of integers. */
static void s_arrange_set (lua_State *lua, const key_copy_t *key)
{
    int64_t members[INTEGERS_COUNT];
    size_t count = lua_objlen (lua, -1);
    for (size_t i = 0; i < key->count; i++)
        if (i == INTEGERS_COUNT || !resp_read_integer (key->items[i].name, &members[i]))
            return;
    for (size_t i = 0; i < count; i++) { /* MATCH may have left some out. */
        lua_rawgeti (lua, -1, (int) i + 1);
        resp_read_integer (s_text (lua, -1), &members[i]);
        lua_pop (lua, 1);
    }
    qsort (members, count, sizeof *members, s_compare_integers);
    for (size_t i = 0; i < count; i++) {
        char digits[NUMBER_BYTES];
        snprintf (digits, sizeof digits, "%lld", (long long) members[i]);
        lua_pushstring (lua, digits);
        lua_rawseti (lua, -2, (int) i + 1);
    }
}

void listings_arrange (listings_t *self, lua_State *lua, const key_copy_t *key)
{
    bytes_t command = s_text (lua, 1);
    int top = lua_gettop (lua), width = s_width (lua, key);
    if (resp_is (command, "hscan") || resp_is (command, "sscan"))
        lua_rawgeti (lua, -1, 2);
    if (width > 0)
        s_arrange_hash (self, lua, key, width);
    else if (resp_is (command, "smembers") || resp_is (command, "sscan"))
        s_arrange_set (lua, key);
    lua_settop (lua, top);
}

/* ---- outcomes ---- */

static uint64_t s_mix (uint64_t a, uint64_t b)
{
    const uint64_t both[] = {a, b};
    return hash_bytes (bytes_view (both, sizeof both));
}

/*  A number with a fraction counts with the 14 digits that Lua prints. */
static uint64_t s_hash_text (bytes_t text)
{
    char digits[NUMBER_BYTES] = "", *end;
    if (text.size == 0 || text.size >= sizeof digits || !memchr (text.data, '.', text.size))
        return hash_bytes (text);
    memcpy (digits, text.data, text.size);
    double number = strtod (digits, &end);
    if (end != digits + text.size)
        return hash_bytes (text);
    snprintf (digits, sizeof digits, "%.14g", number);
    return hash_bytes (bytes_text (digits));
}

static bool s_is_field (const listings_t *self, bytes_t name)
{
    return key_copy_find (self->key, name) || key_copy_find (self->before, name);
}

/*  Returns true if a field's name stands between two quotes of the text. */
static bool s_quotes_field (const listings_t *self, bytes_t text)
{
    for (size_t i = 0, start = 0; i < text.size; i++) {
        if (text.data[i] != '"')
            continue;
        if (start > 0 && s_is_field (self, bytes_view (text.data + start, i - start)))
            return true;
        start = i + 1;
    }
    return false;
}

/*  Returns true if the text is a field's name, begins with one as `name=value` does, or is JSON
 *  that has one. */
static bool s_names_field (const listings_t *self, bytes_t text)
{
    if (text.size > 0 && (text.data[0] == '{' || text.data[0] == '[') &&
        s_quotes_field (self, text))
        return true;
    size_t separators = 0;
    for (size_t i = 1; i < MIN_OF (text.size, LIMIT_FIELD_BYTES) && separators < SEPARATORS_COUNT;
         i++)
        if (!isalnum (text.data[i]) && (separators++, s_is_field (self, bytes_view (text.data, i))))
            return true;
    return s_is_field (self, text);
}

typedef struct {
    uint64_t hash;
    bool names_field; /* The value or a part of it does. */
} summary_t;

static summary_t s_summarize (const listings_t *self, lua_State *lua, bool json);

static bool s_is_listing (lua_State *lua)
{
    lua_getfield (lua, LUA_REGISTRYINDEX, LISTINGS);
    lua_pushvalue (lua, -2);
    lua_rawget (lua, -2);
    bool found = lua_toboolean (lua, -1);
    lua_pop (lua, 2);
    return found;
}

/*  An entry of the list on top lasts from an item that names a field to the next such item. The
 *  entries are added up, so that their order does not count. */
static summary_t s_summarize_list (const listings_t *self, lua_State *lua, bool json, int *count)
{
    summary_t all = {0};
    uint64_t entry = 0;
    bool is_listing = s_is_listing (lua);
    for (; lua_rawgeti (lua, -1, *count + 1), !lua_isnil (lua, -1); lua_pop (lua, 1), ++*count) {
        summary_t item = s_summarize (self, lua, json);
        if (item.names_field || is_listing) {
            all.hash += entry;
            entry = 1;
        }
        entry = s_mix (entry, item.hash);
        all.names_field |= item.names_field;
    }
    lua_pop (lua, 1);
    all.hash = s_mix (all.hash + entry, (uint64_t) *count);
    return all;
}

/*  Of the members outside the list, a reply shows only `err` and `ok`. */
static summary_t s_summarize_table (const listings_t *self, lua_State *lua, bool json)
{
    int count = 0;
    luaL_checkstack (lua, LUA_MINSTACK, "a value has too many levels");
    sandbox_charge (lua, 0);
    for (int i = 0; !json && i < 2; i++) {
        lua_pushstring (lua, i == 0 ? "err" : "ok");
        lua_rawget (lua, -2);
        bool has = lua_type (lua, -1) == LUA_TSTRING;
        uint64_t hash = s_mix ((uint64_t) i, hash_bytes (s_text (lua, -1)));
        lua_pop (lua, 1);
        if (has)
            return (summary_t){.hash = hash};
    }
    summary_t all = s_summarize_list (self, lua, json, &count);
    if (!json)
        return all;
    for (lua_pushnil (lua); lua_next (lua, -2);) {
        lua_Number place = lua_type (lua, -2) == LUA_TNUMBER ? lua_tonumber (lua, -2) : 0;
        bool is_member = place < 1 || place > count || place != (int) place;
        summary_t value = is_member ? s_summarize (self, lua, json) : (summary_t){0};
        lua_pop (lua, 1);
        if (is_member) {
            summary_t name = s_summarize (self, lua, json);
            all.hash += s_mix (name.hash, value.hash);
            all.names_field |= name.names_field || value.names_field;
        }
    }
    return all;
}

/*  Takes the value on top. Its conversion to a reply or to JSON has bounded its size and depth. */
static summary_t s_summarize (const listings_t *self, lua_State *lua, bool json)
{
    char digits[NUMBER_BYTES];
    int type = lua_type (lua, -1);
    bytes_t text = s_text (lua, -1);
    if (type == LUA_TTABLE)
        return s_summarize_table (self, lua, json);
    if (type == LUA_TNUMBER) {
        snprintf (digits, sizeof digits, "%.17g", lua_tonumber (lua, -1));
        text = bytes_text (digits);
    } else if (type != LUA_TSTRING)
        return (summary_t){.hash = s_mix ((uint64_t) type, (uint64_t) lua_toboolean (lua, -1))};
    return (summary_t){s_hash_text (text), s_names_field (self, text)};
}

void listings_note_json (listings_t *self, lua_State *lua)
{
    if (!self->key || !lua_istable (lua, -2))
        return;
    lua_pushvalue (lua, -2);
    uint64_t id = s_summarize (self, lua, true).hash;
    bytes_t text = s_recall (self, id, s_text (lua, -2));
    lua_pushlstring (lua, (const char *) text.data, text.size);
    lua_replace (lua, -3);
    lua_pop (lua, 1);
}

void listings_note_result (listings_t *self, lua_State *lua)
{
    if (self->key)
        self->result = s_summarize (self, lua, false).hash;
}

bool listings_same_result (const listings_t *self)
{
    return self->result != 0 && self->result == self->first_result;
}

bool listings_same_key (const key_copy_t *first, const key_copy_t *other)
{
    bool same = first->type == other->type && first->count == other->count &&
                first->expiry_ms == other->expiry_ms;
    for (size_t i = 0; same && i < first->count; i++) {
        bytes_t a = key_copy_fold (first, &first->items[i]);
        bytes_t b = key_copy_fold (other, &other->items[i]);
        same = bytes_equal (first->items[i].name, other->items[i].name) &&
               (bytes_equal (a, b) || s_hash_text (a) == s_hash_text (b));
        bytes_clear (&a);
        bytes_clear (&b);
    }
    return same;
}
