/*  test_tracker.c - a tracker follows a seeded model of one partition.
 *
 *  The model loses messages and disks, crashes and replaces owners, purges, and changes n. It acts
 *  between any two steps of the follower. Each whole round must have all writes that were
 *  acknowledged when it began. A watcher must name the key of each such write, unless it has told of
 *  a gap. SEEDS sets the number of runs.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/rng.h"
#include "tools/backup/feed/tracker.h"

#define KEYS 2u
#define WRITES 32u /* Each has a bit. */
#define LOG_COUNT 5u
constexpr uint64_t POLL_MS = TRACKER_WINDOW_MS / 2;

typedef struct {
    uint32_t seen, live;
} bits_t;

typedef struct {
    unsigned name, process, logged;
    bool down;
    bits_t keys[KEYS];
    uint8_t log_keys[LOG_COUNT];
    uint64_t log_digests[LOG_COUNT];
    bool log_unchanged[LOG_COUNT];
} owner_t;

typedef struct {
    uint8_t key;
    uint32_t made, gone;
    bits_t state;
    unsigned flying, acks; /* `flying` has a bit for each owner that it is on the way to. */
    bool hinted;
    bool told; /* A line of the key, or of a gap, has followed. */
    uint64_t sent_ms, acked_ms;
} sent_t;

typedef struct {
    rng_t rng;
    bool stormy, calm;
    owner_t owners[3];
    unsigned n, names, count;
    sent_t writes[WRITES];
    uint64_t now_ms;
    tracker_t tracker;
    uint32_t pass, unlisted;
    bits_t backup[KEYS];
} model_t;

static unsigned s_draw (model_t *self, unsigned below)
{
    return (unsigned) rng_below (&self->rng, below);
}

static bits_t s_merge (bits_t a, bits_t b)
{
    return (bits_t){a.seen | b.seen, (a.live | b.live) & (a.live | ~a.seen) & (b.live | ~b.seen)};
}

static uint64_t s_digest (bits_t state)
{
    return state.live ? (uint64_t) state.seen << 32 | state.live : 0;
}

/*  The shift avoids the small numbers that the tracker reserves. */
static uint64_t s_contents (bits_t state)
{
    return (uint64_t) state.live << 8;
}

/* ---- the cluster ---- */

static void s_store (owner_t *owner, uint8_t key, bits_t state, bool acknowledges)
{
    state = s_merge (owner->keys[key], state);
    bool unchanged = !memcmp (&state, &owner->keys[key], sizeof state);
    if (!acknowledges && unchanged)
        return;
    owner->log_unchanged[owner->logged % LOG_COUNT] = unchanged;
    owner->keys[key] = state;
    owner->log_keys[owner->logged % LOG_COUNT] = key;
    owner->log_digests[owner->logged++ % LOG_COUNT] = s_digest (state);
}

static void s_copy (const owner_t *from, owner_t *to)
{
    for (uint8_t key = 0; key < KEYS; key++)
        s_store (to, key, from->keys[key], false);
}

static unsigned s_w (const model_t *self)
{
    return self->n / 2 + 1;
}

/*  Gets the states of a read quorum. With r = 1, the two are the same. */
static bool s_ask (model_t *self, uint8_t key, bits_t states[2])
{
    unsigned count = 0, r = self->n + 1 - s_w (self), first = s_draw (self, self->n);
    for (unsigned i = 0; i < self->n && count < r; i++) {
        const owner_t *owner = &self->owners[(first + i) % self->n];
        if (!owner->down) {
            states[count++] = owner->keys[key];
            states[1] = owner->keys[key];
        }
    }
    return count == r;
}

static void s_deliver (model_t *self, sent_t *write, unsigned to)
{
    write->flying &= ~(1u << to);
    if (self->owners[to].down)
        return;
    s_store (&self->owners[to], write->key, write->state, !write->hinted);
    if (!write->hinted && ++write->acks == s_w (self) &&
        self->now_ms < write->sent_ms + TRACKER_WINDOW_MS)
        write->acked_ms = self->now_ms;
    write->hinted = false;
}

static void s_write (model_t *self, unsigned home)
{
    uint8_t key = (uint8_t) s_draw (self, KEYS);
    bits_t read[2];
    if (self->count == WRITES || self->owners[home].down || !s_ask (self, key, read))
        return;
    uint32_t made = s_draw (self, 3) > 0 ? 1u << self->count : 0;
    uint32_t gone = read[0].seen | read[1].seen;
    sent_t *write = &self->writes[self->count++];
    *write = (sent_t){key, made, gone, {gone | made, made}, .sent_ms = self->now_ms};
    write->hinted = s_draw (self, 10) == 0;
    if (write->hinted)
        return;
    write->flying = s_draw (self, 1u << self->n);
    write->flying |= s_draw (self, 1u << self->n);
    s_deliver (self, write, home);
    write->state = self->owners[home].keys[key];
}

static void s_purge (model_t *self, uint8_t key)
{
    for (unsigned i = 0; i < self->count; i++)
        if (self->writes[i].flying || self->writes[i].hinted)
            return;
    for (unsigned i = 1; i < self->n; i++)
        if (memcmp (&self->owners[i].keys[key], &self->owners[0].keys[key], sizeof (bits_t)))
            return;
    for (unsigned i = 0; i < self->n; i++)
        self->owners[i].keys[key].seen = self->owners[i].keys[key].live;
}

/*  Replaces an owner with or without its disk, removes it, or adds one. */
static void s_change_owners (model_t *self, unsigned at)
{
    enum { LOSE, MOVE, SHRINK, GROW } kind = s_draw (self, 4);
    owner_t fresh = {.name = ++self->names, .process = 1};
    for (unsigned i = 0; i < self->count; i++)
        self->writes[i].flying = 0;
    for (unsigned i = 0; i < self->n; i++)
        if (kind != LOSE || i != at || self->n == 1)
            s_copy (&self->owners[i], &fresh);
    if (kind == SHRINK && self->n > 1) {
        for (unsigned i = 0; i < self->n; i++)
            s_copy (&self->owners[at], &self->owners[i]);
        self->owners[at] = self->owners[--self->n];
    } else
        self->owners[kind == GROW && self->n < 3 ? self->n++ : at] = fresh;
}

static void s_step (model_t *self)
{
    unsigned at = s_draw (self, self->n), act = s_draw (self, 28);
    owner_t *owner = &self->owners[at], *next = &self->owners[(at + 1) % self->n];
    if (act >= 24 && !self->stormy && s_draw (self, 4) > 0)
        return;
    if (act < 6)
        s_write (self, at);
    else if (act < 16) {
        for (sent_t *write = self->writes; write < self->writes + self->count; write++)
            if ((write->hinted || write->flying >> at & 1) && s_draw (self, 4) > 0)
                s_deliver (self, write, at);
    } else if (act < 17)
        s_copy (owner, next);
    else if (act < 19)
        s_purge (self, (uint8_t) (act % KEYS));
    else if (act < 24)
        self->owners[0].down = self->owners[1].down = self->owners[2].down = false;
    else if (act < 27) { /* It is cut off, crashes, or restarts. */
        owner->down = act < 26;
        owner->process += act > 24;
    } else
        s_change_owners (self, at);
}

static void s_act (model_t *self)
{
    while (!self->calm && s_draw (self, 100) < 55)
        s_step (self);
}

/* ---- the follower ---- */

static void s_poll (model_t *self, const owner_t *owner)
{
    char name[16];
    snprintf (name, sizeof name, "node%u", owner->name);
    const uint8_t *cursor = tracker_member (&self->tracker, name)->cursor;
    uint64_t last[2], next[2] = {owner->process, owner->logged};
    memcpy (last, cursor, sizeof last);
    key_name_t keys[LOG_COUNT];
    hash_t digests[LOG_COUNT];
    uint8_t unchanged[LOG_COUNT];
    changes_reply_t page = {.keys.items = keys,
                            .digests.items = digests,
                            .cursor = bytes_view (next, sizeof next),
                            .missed = last[0] != next[0] || next[1] - last[1] > LOG_COUNT};
    for (uint64_t i = last[1]; !page.missed && i < next[1]; i++) {
        unchanged[page.keys.count] = owner->log_unchanged[i % LOG_COUNT];
        page.keys.items[page.keys.count++].bytes = bytes_view (&owner->log_keys[i % LOG_COUNT], 1);
        page.digests.items[page.digests.count++].hash = owner->log_digests[i % LOG_COUNT];
    }
    page.unchanged = bytes_view (unchanged, page.keys.count);
    if (!owner->down)
        tracker_take_page (&self->tracker, name, &page, self->now_ms);
}

static void s_list (model_t *self)
{
    uint8_t key = (uint8_t) (self->unlisted - 1);
    bits_t read[2];
    if (!self->tracker.passing || !s_ask (self, key, read))
        return;
    if (read[0].live || read[1].live)
        tracker_take_listed (&self->tracker, bytes_view (&key, 1),
                             s_digest (read[0]) == s_digest (read[1]) ? s_digest (read[0]) : 0);
    if (--self->unlisted == 0)
        tracker_end_pass (&self->tracker);
    s_act (self);
}

/*  KEYS stands for all keys. */
static void s_tell (model_t *self, uint8_t key)
{
    for (sent_t *write = self->writes; write < self->writes + self->count; write++)
        write->told |= key == KEYS || write->key == key;
}

static void s_round (model_t *self)
{
    tracker_t *tracker = &self->tracker;
    self->now_ms += POLL_MS;
    for (unsigned i = 0; i < self->n; i++)
        s_poll (self, &self->owners[i]);
    tracker_end_poll (tracker, s_w (self), self->now_ms, self->now_ms);
    if (tracker->escaped)
        s_tell (self, KEYS);
    tracker_begin_round (tracker);
    self->unlisted = self->pass == tracker->pass ? self->unlisted : KEYS;
    self->pass = tracker->pass;
    s_act (self);
    for (unsigned pages = 1 + s_draw (self, 3); pages > 0; pages--)
        s_list (self);
    for (bytes_t key; tracker_next (tracker, &key); s_act (self)) {
        bits_t read[2];
        if (!s_ask (self, *key.data, read))
            continue;
        bits_t state = s_merge (read[0], read[1]);
        if (tracker_take_read (tracker, key, s_digest (state), s_contents (state))) {
            self->backup[*key.data] = state;
            s_tell (self, *key.data);
        }
    }
}

static void s_restart (model_t *self)
{
    tracker_clear (&self->tracker);
    self->pass = 0;
    for (uint8_t key = 0; key < KEYS; key++) {
        key_row_t *row = key_table_add (&self->tracker.table, bytes_view (&key, 1));
        row->digest = s_digest (self->backup[key]);
        row->contents = s_contents (self->backup[key]);
    }
}

/* ---- the checks ---- */

static const char *s_judge (const model_t *self)
{
    uint32_t replaced = 0;
    for (unsigned i = 0; i < self->count; i++)
        replaced |= self->writes[i].gone;
    for (const sent_t *write = self->writes; write < self->writes + self->count; write++) {
        uint32_t shown = self->backup[write->key].live;
        if (write->acked_ms == 0 || write->acked_ms == self->now_ms)
            continue;
        if (write->gone & shown)
            return "a whole round has a replaced value";
        if (write->made & ~shown & ~replaced)
            return "a whole round lacks an acknowledged write";
    }
    return NULL;
}

static const char *s_judge_next_day (model_t *self)
{
    self->calm = true;
    for (unsigned i = 0; i < 2 * self->n; i++) {
        self->owners[i % self->n].down = false;
        s_copy (&self->owners[i % self->n], &self->owners[(i + 1) % self->n]);
    }
    for (int i = 0; i < 6; i++) {
        self->now_ms += i == 3 ? TRACKER_PASS_MS : 0;
        s_round (self);
    }
    for (unsigned key = 0; key < KEYS; key++)
        if (self->backup[key].live != self->owners[0].keys[key].live)
            return "the backup differs from the cluster after a day";
    return tracker_is_whole (&self->tracker) ? NULL : "a calm cluster has a gap";
}

static unsigned long s_seeds (void)
{
    const char *given = getenv ("SEEDS");
    return given ? strtoul (given, NULL, 10) : 20000;
}

static void s_begin (model_t *self, unsigned long seed)
{
    *self = (model_t){.stormy = seed % 2, .n = seed % 8 < 2 ? 1 : 3, .names = 3};
    rng_seed (&self->rng, seed);
    for (unsigned i = 0; i < self->n; i++)
        self->owners[i] = (owner_t){.name = i, .process = 1};
}

/* sanitized: release */
Test (tracker, whole_rounds_have_all_acknowledged_writes)
{
    const char *fault = NULL;
    unsigned long seeds = s_seeds (), seed = 0, whole = 0;
    for (; seed < seeds && !fault; seed++) {
        model_t self;
        s_begin (&self, seed);
        for (int i = 0; i < 16 && !fault; i++) {
            if (s_draw (&self, 20) == 0)
                s_restart (&self);
            s_round (&self);
            whole += tracker_is_whole (&self.tracker);
            fault = tracker_is_whole (&self.tracker) ? s_judge (&self) : NULL;
            s_act (&self);
        }
        fault = fault ? fault : s_judge_next_day (&self);
        tracker_clear (&self.tracker);
    }
    cr_assert_null (fault, "seed %lu: %s", seed - 1, fault);
    cr_assert_gt (whole, 8 * seeds);
}

/*  Begins a watch of a calm cluster, and lets its first pass end. */
static void s_begin_watch (model_t *self, unsigned long seed)
{
    s_begin (self, seed);
    self->tracker = (tracker_t){.from_now = true, .quiet = seed % 3 > 0, .every_change = true};
    self->tracker.no_passes = seed % 3 == 2;
    self->calm = true;
    for (int i = 0; i < 3; i++)
        s_round (self);
}

Test (tracker, a_watcher_names_the_key_of_each_acknowledged_value)
{
    for (unsigned long seed = 0, seeds = s_seeds (); seed < seeds; seed++) {
        model_t self;
        s_begin_watch (&self, seed);
        for (int i = 0; i < 14; i++) {
            self.calm = i >= 8;
            for (unsigned k = 0; self.calm && k < self.n; k++)
                self.owners[k].down = false;
            s_round (&self);
            s_act (&self);
        }
        for (const sent_t *write = self.writes; write < self.writes + self.count; write++)
            if (write->made && write->acked_ms > 0 && !write->told)
                cr_assert_fail ("seed %lu: a key has changed without a line", seed);
        tracker_clear (&self.tracker);
    }
}

Test (tracker, a_watcher_names_no_key_that_is_only_copied)
{
    model_t self;
    s_begin_watch (&self, 3);
    self.count = 1;
    s_store (&self.owners[0], 0, (bits_t){1, 1}, true);
    s_copy (&self.owners[0], &self.owners[1]);
    s_round (&self);
    cr_assert (self.writes[0].told);
    self.writes[0].told = false;
    for (int i = 0; i < 5; i++) {
        s_store (&self.owners[i % 3], 0, (bits_t){1, 1}, true);
        s_round (&self);
    }
    cr_assert_not (self.writes[0].told);
    tracker_clear (&self.tracker);
}

Test (tracker, a_watcher_names_a_deleted_key_whose_value_only_a_missed_member_had)
{
    model_t self;
    s_begin_watch (&self, 3);
    self.count = 1;
    s_store (&self.owners[0], 0, (bits_t){1, 1}, true);
    s_store (&self.owners[1], 0, (bits_t){1, 0}, true);
    self.owners[0].down = true;
    s_round (&self);
    cr_assert (self.writes[0].told);
    tracker_clear (&self.tracker);
}

Test (tracker, one_missed_member_of_three_makes_no_gap)
{
    model_t self = {.calm = true, .n = 3};
    for (unsigned i = 0; i < self.n; i++)
        self.owners[i] = (owner_t){.name = i, .process = 1};
    rng_seed (&self.rng, 1);
    for (int i = 0; i < 8; i++) {
        self.owners[0].down = i >= 4;
        s_round (&self);
    }
    cr_assert (tracker_is_whole (&self.tracker));
    cr_assert_eq (self.tracker.pass, 1);
    tracker_clear (&self.tracker);
}

/*  Returns true if a poll at w = 2 begins a gap, when two members of these units are silent. */
static bool s_escapes (uint64_t one, uint64_t other)
{
    tracker_t tracker = {0};
    tracker_member (&tracker, "one")->unit = one;
    tracker_member (&tracker, "other")->unit = other;
    tracker_end_poll (&tracker, 2, 1, 2);
    bool escaped = tracker.escaped;
    tracker_clear (&tracker);
    return escaped;
}

Test (tracker, the_shards_of_a_node_are_missed_once)
{
    cr_assert_not (s_escapes (7, 7));
    cr_assert (s_escapes (7, 8));
    cr_assert (s_escapes (0, 0));
}
