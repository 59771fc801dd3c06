/*  sandbox_match.c - see sandbox_match.h. In Lua 5.1, a pattern ends at its first zero byte. */
#include "sandbox_match.h"

#include <ctype.h>

#include "messages/minmax.h"

#define STEPS_MAX 10000000u /* They take Lua about SANDBOX_CPU_MS. */
#define CHECK_STEPS 4096u   /* between two checks of the time */
#define DEPTH_MAX 300u      /* Lua's matcher recurses as the trial does, and has no limit. */
#define SPECIAL_BYTES "^$*+?.([%-"

typedef struct {
    lua_State *lua;
    const char *text, *end;
    size_t steps, checked;
    bool malformed;
    size_t count; /* of captures */
    struct {
        const char *begin, *end; /* `end` is NULL while it is open, and `begin` for a position. */
    } captures[LUA_MAXCAPTURES];
} trial_t;

static void s_spend (trial_t *self, size_t steps)
{
    self->steps += steps;
    if (self->steps < self->checked + CHECK_STEPS)
        return;
    self->checked = self->steps;
    if (self->steps > STEPS_MAX || sandbox_is_late (self->lua))
        sandbox_refuse (self->lua,
                        "a pattern takes too much CPU time on a text of %td bytes; use fewer "
                        "repeats, begin it with ^, or search for a plain text",
                        self->end - self->text);
}

/*  Ends the whole trial, as a match would. */
static const char *s_give_up (trial_t *self)
{
    self->malformed = true;
    return self->end;
}

/* ---- classes: the items that match one byte ---- */

/*  Returns the end of a set, an escape or a plain byte; NULL if the pattern ends inside it. */
static const char *s_skip_class (const char *at)
{
    if (*at != '[')
        return *at != '%' ? at + 1 : at[1] ? at + 2 : NULL;
    at += at[1] == '^' ? 2 : 1;
    do /* The first byte of a set may be its bracket. */
        at += *at == '%' && at[1] ? 2 : *at != 0;
    while (*at && *at != ']');
    return *at ? at + 1 : NULL;
}

static bool s_escape_has (uint8_t letter, uint8_t byte)
{
    static int (*const tests['z' + 1]) (int) = {['a'] = isalpha, ['c'] = iscntrl, ['d'] = isdigit,
                                                ['l'] = islower, ['p'] = ispunct, ['s'] = isspace,
                                                ['u'] = isupper, ['w'] = isalnum, ['x'] = isxdigit};
    bool negated = letter >= 'A' && letter <= 'Z';
    size_t name = negated ? letter + (size_t) ('a' - 'A') : letter;
    if (name == 'z')
        return (byte == 0) != negated;
    return name < 'z' && tests[name] ? (tests[name](byte) != 0) != negated : byte == letter;
}

static bool s_class_has (const char *class, const char *end, uint8_t byte)
{
    const uint8_t *at = (const uint8_t *) class, *last = (const uint8_t *) end - 1;
    if (*at != '[')
        return *at == '%' ? s_escape_has (at[1], byte) : *at == '.' || *at == byte;
    bool negated = at[1] == '^', has = false;
    for (at += 1 + negated; at < last && !has; at++)
        if (*at == '%')
            has = s_escape_has (*++at, byte);
        else if (at[1] == '-' && at + 2 < last) {
            has = byte >= at[0] && byte <= at[2];
            at += 2;
        } else
            has = *at == byte;
    return has != negated;
}

static bool s_fits (trial_t *self, const char *at, const char *class, const char *end)
{
    s_spend (self, (size_t) (end - class));
    return at < self->end && s_class_has (class, end, (uint8_t) *at);
}

/* ---- these return the end of a match that begins at `at`, or NULL ---- */

static const char *s_try (trial_t *self, const char *at, const char *pattern, unsigned depth);

static const char *s_try_parenthesis (trial_t *self, const char *at, const char *pattern,
                                      unsigned depth)
{
    size_t i = self->count;
    bool opens = *pattern == '(', position = opens && pattern[1] == ')';
    while (!opens && i > 0 && self->captures[i - 1].end)
        i--;
    if (opens ? i == LUA_MAXCAPTURES : i-- == 0)
        return s_give_up (self);
    if (opens)
        self->captures[self->count++].begin = position ? NULL : at;
    self->captures[i].end = opens && !position ? NULL : at;
    const char *found = s_try (self, at, pattern + 1 + position, depth + 1);
    if (!found) {
        self->captures[i].end = NULL;
        self->count -= opens;
    }
    return found;
}

/*  `end` is the end of the class, where the repeat's sign stands. */
static const char *s_try_repeat (trial_t *self, const char *at, const char *class, const char *end,
                                 unsigned depth)
{
    const char *found, *shortest = at + (*end == '+');
    if (*end == '-') {
        while (!(found = s_try (self, at, end + 1, depth + 1)) && s_fits (self, at, class, end))
            at++;
        return found;
    }
    for (const char *longest = *end == '?' ? at + 1 : NULL;
         at != longest && s_fits (self, at, class, end);)
        at++;
    for (ptrdiff_t more = at - shortest; more >= (*end == '?'); more--)
        if ((found = s_try (self, shortest + more, end + 1, depth + 1)))
            return found;
    return NULL;
}

static const char *s_try_balance (trial_t *self, const char *at, char opens, char closes)
{
    if (*at != opens)
        return NULL;
    for (size_t level = 1; ++at < self->end; s_spend (self, 1)) {
        if (*at == closes && --level == 0)
            return at + 1;
        level += *at != closes && *at == opens;
    }
    return NULL;
}

/*  Takes a `%b`, a `%f` or a back reference, and moves the pattern past it. */
static const char *s_try_special (trial_t *self, const char *at, const char **pattern_p)
{
    const char *item = *pattern_p + 2;
    if (item[-1] == 'b') {
        if (!item[0] || !item[1])
            return s_give_up (self);
        *pattern_p = item + 2;
        return s_try_balance (self, at, item[0], item[1]);
    }
    if (item[-1] == 'f') {
        const char *end = *pattern_p = *item == '[' ? s_skip_class (item) : NULL;
        if (!end)
            return s_give_up (self);
        s_spend (self, 2 * (size_t) (end - item));
        bool before = s_class_has (item, end, at > self->text ? (uint8_t) at[-1] : 0);
        return !before && s_class_has (item, end, (uint8_t) *at) ? at : NULL;
    }
    size_t i = (size_t) (item[-1] - '1');
    *pattern_p = item;
    if (i >= self->count || !self->captures[i].end)
        return s_give_up (self);
    const char *begin = self->captures[i].begin;
    if (!begin || self->captures[i].end - begin > self->end - at)
        return NULL;
    size_t size = (size_t) (self->captures[i].end - begin);
    s_spend (self, size / 8);
    return memcmp (begin, at, size) == 0 ? at + size : NULL;
}

static const char *s_try (trial_t *self, const char *at, const char *pattern, unsigned depth)
{
    if (depth > DEPTH_MAX)
        sandbox_refuse (self->lua, "a pattern has at most %u repeats and parentheses", DEPTH_MAX);
    while (at && !self->malformed && *pattern) {
        s_spend (self, 1);
        if (*pattern == '(' || *pattern == ')')
            return s_try_parenthesis (self, at, pattern, depth);
        if (*pattern == '$' && !pattern[1])
            return at == self->end ? at : NULL;
        if (*pattern == '%' && pattern[1] && strchr ("bf0123456789", pattern[1])) {
            at = s_try_special (self, at, &pattern);
            continue;
        }
        const char *end = s_skip_class (pattern), *found;
        if (!end)
            return s_give_up (self);
        if (*end != '*' && *end != '+' && *end != '-' && *end != '?') {
            at = s_fits (self, at, pattern, end) ? at + 1 : NULL;
            pattern = end;
        } else if ((found = s_try_repeat (self, at, pattern, end, depth)) || *end != '?')
            return found;
        else
            pattern = end + 1;
    }
    return at;
}

/* ---- the functions ---- */

/*  Returns the offset at which a search begins, in a text of this size. */
static size_t s_read_start (lua_State *lua, size_t size)
{
    lua_Integer start = luaL_optinteger (lua, 3, 1);
    if (start < 0)
        start += (lua_Integer) size + 1;
    return start < 1 ? 0 : MIN_OF ((size_t) start - 1, size);
}

/*  An escape in a replacement may add no byte, so the limit of memory does not bound its time. */
static size_t s_count_escapes (lua_State *lua)
{
    size_t size = 0, count = 0;
    const char *text = lua_type (lua, 3) == LUA_TSTRING ? lua_tolstring (lua, 3, &size) : "";
    for (size_t i = 0; i + 1 < size; i++)
        count += text[i] == '%' && isdigit ((uint8_t) text[i + 1]);
    return count;
}

void sandbox_match_check (lua_State *lua, match_kind_t kind)
{
    size_t size;
    trial_t trial = {.lua = lua, .text = luaL_checklstring (lua, 1, &size)};
    trial.end = trial.text + size;
    const char *pattern = luaL_checkstring (lua, 2);
    const char *at = trial.text + (kind == MATCH_FIRST ? s_read_start (lua, size) : 0);
    bool anchored = kind != MATCH_EACH && *pattern == '^';
    size_t escapes = kind == MATCH_REPLACE ? s_count_escapes (lua) : 0;
    int left = kind == MATCH_FIRST     ? 1
               : kind == MATCH_REPLACE ? luaL_optint (lua, 4, INT_MAX)
                                       : INT_MAX;
    while (left > 0 && !trial.malformed) {
        trial.count = 0;
        const char *found = s_try (&trial, at, pattern + anchored, 0);
        s_spend (&trial, 1 + (found ? escapes : 0));
        left -= found != NULL;
        if (anchored || at == trial.end)
            break;
        at = found && found > at ? found : at + 1;
    }
}

bool sandbox_match_is_plain (lua_State *lua)
{
    luaL_checkstring (lua, 1);
    return !strpbrk (luaL_checkstring (lua, 2), SPECIAL_BYTES) || lua_toboolean (lua, 4);
}

int sandbox_match_find_plain (lua_State *lua)
{
    size_t size, wanted_size;
    const char *text = lua_tolstring (lua, 1, &size),
               *wanted = lua_tolstring (lua, 2, &wanted_size);
    size_t start = s_read_start (lua, size);
    const char *found = memmem (text + start, size - start, wanted, wanted_size);
    if (!found) {
        lua_pushnil (lua);
        return 1;
    }
    lua_pushinteger (lua, found - text + 1);
    lua_pushinteger (lua, found - text + (lua_Integer) wanted_size);
    return 2;
}
