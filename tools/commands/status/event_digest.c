/*  event_digest.c - see event_digest.h. */
#include "event_digest.h"

#include <stdlib.h>
#include <string.h>

#include "event_sentence.h"
#include "event_text.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define MAX_LINES_COUNT 256u    /* that are held; one more prints them all */
#define MAX_NAMES_COUNT 4096u   /* in a set of nodes; one more empties the set */
#define MAX_SLOTS_COUNT 500000u /* of one transfer; with more, its line ends */
/* A transfer with unfinished slots ends after so long a silence. */
constexpr uint64_t STALL_MS = 60'000;

/*  A plain line has its sentence from the start. The others add up numbers. */
typedef enum { LINE_PLAIN, LINE_WAITING, LINE_DELIVERED, LINE_REPAIRED, LINE_TRANSFER } kind_t;

/*  A line is due when it has got no event for `quiet_ms`, or has been held for `max_ms`. A transfer
 *  that goes on prints its progress then. */
static const struct {
    uint64_t quiet_ms, max_ms;
} s_holds[] = {
    [LINE_PLAIN] = {300, 2000},      [LINE_WAITING] = {300, 2000},
    [LINE_DELIVERED] = {1000, 5000}, [LINE_REPAIRED] = {3000, 10000},
    [LINE_TRANSFER] = {2000, 10000},
};

typedef struct {
    kind_t kind;
    char *subject;     /* equal for events that share a line; a plain line's sentence */
    json_t *event;     /* the first one */
    json_t *reporters; /* by node: the times that it has said a plain line, or its hints left */
    uint64_t time_ms;  /* of the newest event, by its node's clock */
    uint64_t first_ms, last_ms; /* when the first and the newest event arrived */
    uint64_t sum;               /* of hints, of keys, or of finished slots */
    /* Only for a transfer: */
    json_t *slots; /* by "PARTITION SLOT": the state, as a slot_state_t */
    json_t *sources;
    uint64_t moving, aborted; /* slots in these states */
    uint64_t printed_sum;
} line_t;

struct event_digest {
    FILE *file;
    digest_stats_t stats;
    line_t lines[MAX_LINES_COUNT]; /* the oldest first */
    size_t count;
    json_t *last_stats;  /* by node */
    json_t *were_down;   /* a set of peers */
    uint64_t printed_ms; /* the time on the last line */
};

event_digest_t *event_digest_new (FILE *file, digest_stats_t stats)
{
    event_digest_t *self = memory_new (1, sizeof *self);
    self->file = file;
    self->stats = stats;
    self->last_stats = json_object ();
    self->were_down = json_object ();
    return self;
}

/*  Takes the value. */
static void s_set (json_t *nodes, const char *name, json_t *value)
{
    if (json_object_size (nodes) >= MAX_NAMES_COUNT)
        json_object_clear (nodes);
    json_object_set_new (nodes, name, value);
}

/* ---- printing ---- */

static char *s_plain_sentence (const line_t *line)
{
    uint64_t times = 1;
    const char *node;
    json_t *value;
    json_object_foreach (line->reporters, node, value)
    {
        times = MAX_OF (times, event_number (line->reporters, node));
    }
    return times > 1 ? print_format ("%s (%ju times)", line->subject, (uintmax_t) times)
                     : memory_string (line->subject);
}

static char *s_sentence (const line_t *line, bool ends)
{
    uint64_t left = 0;
    const char *node;
    json_t *value;
    switch (line->kind) {
    case LINE_PLAIN: break;
    case LINE_WAITING: return event_sentence_waiting (line->sum);
    case LINE_DELIVERED:
        json_object_foreach (line->reporters, node, value)
        {
            left += event_number (line->reporters, node);
        }
        return event_sentence_delivered (line->event, line->sum, left);
    case LINE_REPAIRED: return event_sentence_repaired (line->event, line->sum);
    case LINE_TRANSFER:
        return event_sentence_transferred (
            line->event, line->sources,
            (slot_counts_t){line->sum, line->aborted, ends ? line->moving : 0}, ends);
    }
    return s_plain_sentence (line);
}

static void s_print_line (event_digest_t *self, const line_t *line, bool ends)
{
    /* A sum was held for longer than the lines before it, and must not look older than they. */
    self->printed_ms =
        line->kind == LINE_PLAIN ? line->time_ms : MAX_OF (self->printed_ms, line->time_ms);
    AUTO_FREE char *clock = event_clock (self->printed_ms);
    AUTO_FREE char *reporters = event_sentence_nodes (line->reporters),
                   *sentence = s_sentence (line, ends);
    fprintf (self->file, "%s %s: %s\n", clock, reporters, sentence);
    fflush (self->file);
}

/*  Prints a line, and forgets it. */
static void s_end_line (event_digest_t *self, size_t index)
{
    line_t *line = &self->lines[index];
    s_print_line (self, line, true);
    free (line->subject);
    json_decref (line->event);
    json_decref (line->reporters);
    json_decref (line->slots);
    json_decref (line->sources);
    memmove (line, line + 1, (--self->count - index) * sizeof *line);
}

static void s_end_all (event_digest_t *self)
{
    while (self->count > 0)
        s_end_line (self, 0);
}

/*  Returns true if the transfer has ended. Otherwise it may print the progress. */
static bool s_transfer_ends (event_digest_t *self, line_t *line, uint64_t now_ms)
{
    uint64_t quiet_ms = line->moving > 0 ? STALL_MS : s_holds[LINE_TRANSFER].quiet_ms;
    if (now_ms - line->last_ms >= quiet_ms || json_object_size (line->slots) > MAX_SLOTS_COUNT)
        return true;
    if (now_ms - line->first_ms >= s_holds[LINE_TRANSFER].max_ms && line->moving > 0 &&
        line->sum != line->printed_sum) {
        s_print_line (self, line, false);
        line->first_ms = now_ms;
        line->printed_sum = line->sum;
    }
    return false;
}

static bool s_is_due (const line_t *line, uint64_t now_ms)
{
    return now_ms - line->last_ms >= s_holds[line->kind].quiet_ms ||
           now_ms - line->first_ms >= s_holds[line->kind].max_ms;
}

bool event_digest_print (event_digest_t *self, uint64_t now_ms)
{
    /* No line overtakes a plain one, so that "is back" never comes before "is down". */
    for (size_t i = 0; i < self->count;) {
        line_t *line = &self->lines[i];
        if (line->kind == LINE_TRANSFER ? s_transfer_ends (self, line, now_ms)
                                        : s_is_due (line, now_ms))
            s_end_line (self, i);
        else if (line->kind == LINE_PLAIN)
            break;
        else
            i++;
    }
    return self->count > 0;
}

void event_digest_destroy (event_digest_t **self_p)
{
    event_digest_t *self = *self_p;
    if (!self)
        return;
    s_end_all (self);
    json_decref (self->last_stats);
    json_decref (self->were_down);
    free (self);
    *self_p = NULL;
}

/* ---- taking events ---- */

/*  Returns the held line that the event may join, or NULL. A node's plain lines keep their order,
 *  so its event joins none that stands before another of its own. */
static line_t *s_find (event_digest_t *self, kind_t kind, const char *subject, json_t *event)
{
    for (size_t i = self->count; i-- > 0;) {
        line_t *line = &self->lines[i];
        if (line->kind != kind)
            continue;
        if (!strcmp (line->subject, subject))
            return line;
        if (kind == LINE_PLAIN && json_object_get (line->reporters, event_field (event, "node")))
            break;
    }
    return NULL;
}

/*  Returns the event's line, which may be new. */
static line_t *s_join (event_digest_t *self, kind_t kind, const char *subject, json_t *event,
                       uint64_t now_ms)
{
    line_t *line = s_find (self, kind, subject, event);
    if (!line) {
        if (self->count == MAX_LINES_COUNT)
            s_end_all (self);
        line = &self->lines[self->count++];
        *line = (line_t){.kind = kind,
                         .subject = memory_string (subject),
                         .event = json_incref (event),
                         .reporters = json_object (),
                         .slots = json_object (),
                         .sources = json_object (),
                         .first_ms = now_ms};
    }
    /* A plain line keeps the time at which it was first said. */
    if (kind != LINE_PLAIN || json_object_size (line->reporters) == 0)
        line->time_ms = event_number (event, "time");
    line->last_ms = now_ms;
    const char *node = event_field (event, "node");
    if (!json_object_get (line->reporters, node))
        s_set (line->reporters, node, json_integer (0));
    return line;
}

/*  Takes the sentence. */
static void s_add_plain (event_digest_t *self, json_t *event, char *sentence, uint64_t now_ms)
{
    line_t *line = s_join (self, LINE_PLAIN, sentence, event, now_ms);
    const char *node = event_field (event, "node");
    s_set (line->reporters, node,
           json_integer ((json_int_t) event_number (line->reporters, node) + 1));
    free (sentence);
}

static bool s_repeats (json_t *log, json_t *other)
{
    AUTO_FREE char *words = event_log_words (other);
    return words && !strcmp (event_field (log, "topic"), "log") &&
           !strcmp (event_field (log, "message"), words);
}

/*  Whether the event's node has just said the same under another topic. */
static bool s_is_said (const event_digest_t *self, json_t *event)
{
    for (size_t i = 0; i < self->count; i++) {
        const line_t *line = &self->lines[i];
        if (json_object_get (line->reporters, event_field (event, "node")) &&
            (s_repeats (event, line->event) || s_repeats (line->event, event)))
            return true;
    }
    return false;
}

static void s_add_stats (event_digest_t *self, json_t *event, uint64_t now_ms)
{
    const char *node = event_field (event, "node");
    json_t *before = json_object_get (self->last_stats, node);
    uint64_t hints = event_number (event, "hints");
    if (self->stats.hints && hints > 0 && event_number (before, "hints") == 0)
        s_join (self, LINE_WAITING, "", event, now_ms)->sum += hints;
    if (self->stats.figures) {
        /* Figures are one node's own, and come at a steady pace: they join no line. */
        AUTO_FREE char *clock = event_clock (event_number (event, "time"));
        AUTO_FREE char *sentence = event_sentence_stats (event, before);
        fprintf (self->file, "%s %s: %s\n", clock, node, sentence);
        fflush (self->file);
    }
    s_set (self->last_stats, node, json_incref (event));
}

typedef enum { SLOT_UNSEEN, SLOT_MOVING, SLOT_ABORTED, SLOT_FINISHED } slot_state_t;

/*  Both ends report a slot, so its state is kept, and the slot counts once. */
static void s_add_transfer (event_digest_t *self, json_t *event, uint64_t now_ms)
{
    const char *to = event_field (event, "to"), *phase = event_field (event, "phase");
    slot_state_t now = !strcmp (phase, "done") || !strcmp (phase, "retire") ? SLOT_FINISHED
                       : !strcmp (phase, "aborted")                         ? SLOT_ABORTED
                                                                            : SLOT_MOVING;
    if (now == SLOT_MOVING && !s_find (self, LINE_TRANSFER, to, event))
        s_add_plain (self, event, event_sentence (event, false), now_ms);
    line_t *line = s_join (self, LINE_TRANSFER, to, event, now_ms);
    AUTO_FREE char *slot = print_format ("%ju %ju", (uintmax_t) event_number (event, "partition"),
                                         (uintmax_t) event_number (event, "slot"));
    slot_state_t before = (slot_state_t) event_number (line->slots, slot);
    if (before != SLOT_FINISHED) {
        line->moving = line->moving - (before == SLOT_MOVING) + (now == SLOT_MOVING);
        line->aborted = line->aborted - (before == SLOT_ABORTED) + (now == SLOT_ABORTED);
        line->sum += now == SLOT_FINISHED;
        json_object_set_new (line->slots, slot, json_integer (now));
    }
    if (json_string_length (json_object_get (event, "from")) > 0)
        s_set (line->sources, event_field (event, "from"), json_true ());
}

static void s_add_handoff (event_digest_t *self, json_t *event, uint64_t now_ms)
{
    line_t *line = s_join (self, LINE_DELIVERED, event_field (event, "peer"), event, now_ms);
    line->sum += event_number (event, "delivered");
    s_set (line->reporters, event_field (event, "node"),
           json_integer ((json_int_t) event_number (event, "left")));
}

static void s_add_repair (event_digest_t *self, json_t *event, uint64_t now_ms)
{
    AUTO_FREE char *subject =
        print_format ("%s %s", event_field (event, "kind"), event_field (event, "peer"));
    s_join (self, LINE_REPAIRED, subject, event, now_ms)->sum += event_number (event, "keys");
}

void event_digest_add (event_digest_t *self, json_t *event, uint64_t now_ms)
{
    const char *topic = event_field (event, "topic"), *peer = event_field (event, "peer");
    if (!strcmp (topic, "stats"))
        s_add_stats (self, event, now_ms);
    else if (!strcmp (topic, "transfer"))
        s_add_transfer (self, event, now_ms);
    else if (!strcmp (topic, "handoff"))
        s_add_handoff (self, event, now_ms);
    else if (!strcmp (topic, "repair"))
        s_add_repair (self, event, now_ms);
    else if (!s_is_said (self, event)) {
        bool was_down = json_object_get (self->were_down, peer) != NULL;
        s_add_plain (self, event, event_sentence (event, was_down), now_ms);
    }
    if (json_is_false (json_object_get (event, "reachable")))
        s_set (self->were_down, peer, json_true ());
}
