/*  watch.c - see watch.h. */
#include "watch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "messages/certificate.h"
#include "messages/memory.h"
#include "tools/legacy_availability.h"
#include "tools/print.h"
#include "tools/stream.h"

#define WATCH_ROUND_MS 1000  /* between two requests for a node's status */
#define WATCH_ANSWER_MS 3000 /* time-out of a request */
/*  A plan of a large ring is costly. The next one waits this multiple of its duration, at most
 *  WATCH_PLAN_MS. */
#define WATCH_PLAN_PAUSE 20
#define WATCH_PLAN_MS 8000

/* ---- nodes ---- */

static station_t *s_find (const watch_t *self, const char *endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->stations[i]->link.endpoint, endpoint))
            return self->stations[i];
    return NULL;
}

int watch_connect (link_t *link, const char *endpoint, const cw_certificate_t *own,
                   const uint8_t *key)
{
    link_init (link, endpoint, own, key);
    if (link_open (link) == 0)
        return 0;
    link_clear (link);
    return -1;
}

/*  Finds or adds the node at the endpoint. Returns NULL if it is invalid, or there are too many. */
static station_t *s_meet (watch_t *self, const char *endpoint, const uint8_t *key)
{
    station_t *station = s_find (self, endpoint);
    if (station && self->own && key && memcmp (station->link.key, key, CW_KEY_BYTES) != 0) {
        link_close (&station->link); /* the node has another certificate now */
        memcpy (station->link.key, key, CW_KEY_BYTES);
        link_open (&station->link);
    }
    if (station || self->count == LIMIT_WEB_STATIONS_COUNT)
        return station;
    station = memory_new (1, sizeof *station);
    if (watch_connect (&station->link, endpoint, self->own, key)) {
        free (station);
        return NULL;
    }
    station->reads = station->writes = -1;
    self->stations = memory_grow (self->stations, self->count, sizeof *self->stations);
    self->stations[self->count++] = station;
    return station;
}

static void s_rename (station_t *station, const char *name)
{
    if (station->name && !strcmp (station->name, name))
        return;
    free (station->name);
    station->name = memory_string (name);
}

static void s_destroy (station_t *station)
{
    link_clear (&station->link);
    json_decref (station->status);
    json_decref (station->stats);
    json_decref (station->pong);
    free (station->sentence);
    free (station->stream);
    free (station->name);
    free (station);
}

int watch_begin (watch_t *self, const options_t *options)
{
    *self = (watch_t){.own = options->certificate};
    char *list = memory_string (options->endpoints);
    char *state = NULL;
    size_t number = 0;
    int rc = 0;
    for (char *word = strtok_r (list, " ", &state); word && !rc;
         word = strtok_r (NULL, " ", &state)) {
        const uint8_t *key = self->own ? options->server_keys[number++].public_key : NULL;
        station_t *station = s_meet (self, word, key);
        if (station)
            station->given = true;
        else
            rc = -1;
    }
    free (list);
    return self->count ? rc : -1;
}

void watch_end (watch_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_destroy (self->stations[i]);
    free (self->stations);
    json_decref (self->ring);
    bytes_clear (&self->ring_frame);
    *self = (watch_t){0};
}

/* ---- members ---- */

bool watch_answers (const station_t *station)
{
    return station->answered_ms && clock_now_ms () < station->answered_ms + WATCH_ANSWER_MS;
}

/*  Whether a former member is silent, and no responding node lists it. A node from the command line
 *  is still polled, since it may join again. */
static bool s_is_gone (const station_t *station)
{
    return station->name && !station->listed && !watch_answers (station);
}

bool watch_shows (const watch_t *self, const station_t *station)
{
    bool before = true;
    if (s_is_gone (station))
        return false;
    for (size_t i = 0; station->name && i < self->count; i++) {
        const station_t *other = self->stations[i];
        if (other == station)
            before = false;
        else if (other->name && !strcmp (other->name, station->name) && !s_is_gone (other) &&
                 (watch_answers (other) > watch_answers (station) ||
                  (before && watch_answers (other) == watch_answers (station))))
            return false;
    }
    return true;
}

const station_t *watch_speaker (const watch_t *self)
{
    const station_t *speaker = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const station_t *station = self->stations[i];
        if (!watch_answers (station))
            continue;
        if (json_is_true (json_object_get (station->status, "ready")))
            return station;
        speaker = speaker ? speaker : station;
    }
    return speaker;
}

const station_t *watch_worst (const watch_t *self)
{
    const station_t *worst = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const station_t *station = self->stations[i];
        if (watch_answers (station) && (!worst || station->health > worst->health))
            worst = station;
    }
    return worst;
}

void watch_hear (watch_t *self, const char *name)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->stations[i]->name && !strcmp (self->stations[i]->name, name))
            self->stations[i]->heard_ms = clock_now_ms ();
}

/* ---- replies ---- */

static json_int_t s_number (const json_t *map, const char *name)
{
    return json_integer_value (json_object_get (map, name));
}

/*  A counter's increase per second between two replies. Negative if unknown, as after a restart. */
static double s_rate (const json_t *before, const json_t *after, const char *name)
{
    json_int_t took_ms = s_number (after, "time") - s_number (before, "time");
    json_int_t rise = s_number (after, name) - s_number (before, name);
    return before && took_ms > 0 && rise >= 0 ? (double) rise * 1000 / (double) took_ms : -1;
}

/*  The keys of that slot that had moved in the earlier reply; 0 if its transfer began later. */
static json_int_t s_done_before (const json_t *before, const json_t *transfer)
{
    size_t i;
    json_t *then;
    json_array_foreach (json_object_get (before, "transfers"), i, then)
    {
        if (s_number (transfer, "partition") == s_number (then, "partition") &&
            s_number (transfer, "slot") == s_number (then, "slot"))
            return s_number (then, "done");
    }
    return 0;
}

/*  Gives each transfer its keys per second since the previous reply. Most transfers end within that
 *  time. */
static void s_rate_transfers (const json_t *before, json_t *after, uint64_t took_ms)
{
    size_t i;
    json_t *transfer;
    json_array_foreach (json_object_get (after, "transfers"), i, transfer)
    {
        json_int_t rise = s_number (transfer, "done") - s_done_before (before, transfer);
        if (before && took_ms && rise >= 0)
            json_object_set_new (transfer, "rate",
                                 json_real ((double) rise * 1000 / (double) took_ms));
    }
}

/*  A member's client endpoint, or NULL for a former member. */
static const char *s_client (const json_t *member)
{
    const char *state = json_string_value (json_object_get (member, "state"));
    bool over = !state || !strcmp (state, "left") || !strcmp (state, "removed");
    return over ? NULL : json_string_value (json_object_get (member, "client"));
}

/*  Starts polling new members. */
static void s_meet_members (watch_t *self, const json_t *status)
{
    size_t i;
    json_t *member;
    json_array_foreach (json_object_get (status, "members"), i, member)
    {
        const char *name = json_string_value (json_object_get (member, "name"));
        const char *client = s_client (member);
        const char *text = json_string_value (json_object_get (member, "key"));
        uint8_t key[CW_KEY_BYTES] = {0};
        bool known = !self->own || (text && certificate_decode (bytes_text (text), key) == 0);
        station_t *station = name && client && known ? s_meet (self, client, key) : NULL;
        if (station)
            s_rename (station, name);
    }
}

/*  Computes the availability for a node of 0.3.0, from the last ring. */
static void s_complete (const watch_t *self, condition_t *condition)
{
    rings_t ring;
    if (HAS (condition, condition, unreadable) || self->ring_frame.size == 0 ||
        codec_decode (&rings_schema, self->ring_frame, &ring, NULL) != 0)
        return;
    legacy_availability_fill (condition, &ring);
    codec_clear (&rings_schema, &ring);
}

static void s_take_status (watch_t *self, station_t *station, bytes_t frame)
{
    condition_t condition;
    if (codec_decode (&condition_schema, frame, &condition, NULL))
        return;
    if (bytes_equal (condition.status, bytes_text ("ok"))) {
        uint64_t now_ms = clock_now_ms ();
        json_t *status = print_json (frame);
        s_rate_transfers (station->status, status, now_ms - station->answered_ms);
        json_decref (station->status);
        station->status = status;
        free (station->sentence);
        s_complete (self, &condition);
        station->health = health_judge (&condition, &station->sentence);
        station->answered_ms = now_ms;
        free (station->stream);
        station->stream = stream_endpoint (station->link.endpoint, condition.monitor);
        const char *name = json_string_value (json_object_get (status, "node"));
        if (name)
            s_rename (station, name);
        s_meet_members (self, status);
    }
    codec_clear (&condition_schema, &condition);
}

/*  A latency of 0 means an interval without requests. */
static void s_note_latency (station_t *station, history_series_t series, const char *name)
{
    json_int_t latency_us = s_number (station->stats, name);
    if (latency_us > 0)
        history_add (&station->history, clock_now_ms (), series, (double) latency_us);
}

/*  Takes ownership of the reply. */
static void s_take_stats (station_t *station, json_t *stats)
{
    double puts = s_rate (station->stats, stats, "puts");
    double deletes = s_rate (station->stats, stats, "deletes");
    double adds = s_rate (station->stats, stats, "adds"); /* 0.3.0 has none */
    station->reads = s_rate (station->stats, stats, "gets");
    station->writes = puts < 0 || deletes < 0 ? -1 : puts + deletes + (adds > 0 ? adds : 0);
    json_decref (station->stats);
    station->stats = stats;
    if (station->reads >= 0)
        history_add (&station->history, clock_now_ms (), HISTORY_READS, station->reads);
    if (station->writes >= 0)
        history_add (&station->history, clock_now_ms (), HISTORY_WRITES, station->writes);
    s_note_latency (station, HISTORY_READ, "get_p99");
    s_note_latency (station, HISTORY_WRITE, "put_p99");
}

/*  Frees the reply. */
static void s_take_plan (watch_t *self, const station_t *station, json_t *plan)
{
    uint64_t now_ms = clock_now_ms ();
    self->moves = (uint64_t) s_number (plan, "moves");
    self->planned = s_number (station->status, "version");
    uint64_t pause_ms = WATCH_PLAN_PAUSE * (now_ms - station->asked_ms);
    self->plan_due_ms = now_ms + (pause_ms < WATCH_PLAN_MS ? pause_ms : WATCH_PLAN_MS);
    json_decref (plan);
}

static void s_take (watch_t *self, station_t *station, bytes_t frame)
{
    if (station->ask == ASK_STATUS)
        s_take_status (self, station, frame);
    else {
        json_t *reply = print_json (frame);
        const char *status = json_string_value (json_object_get (reply, "status"));
        if (!status || strcmp (status, "ok"))
            json_decref (reply);
        else if (station->ask == ASK_STATS)
            s_take_stats (station, reply);
        else if (station->ask == ASK_PLAN)
            s_take_plan (self, station, reply);
        else if (station->ask == ASK_PING) {
            json_decref (station->pong);
            station->pong = reply;
            station->pinged = link_number (&station->link);
        } else {
            json_decref (self->ring);
            self->ring = reply;
            bytes_clear (&self->ring_frame);
            self->ring_frame = bytes_copy (frame.data, frame.size);
        }
    }
}

/* ---- transfers ---- */

/*  Adds a node's transfers to `found`, a map by slot. Both source and target report a transfer; the
 *  report with a count of keys wins. */
static void s_add_transfers (json_t *found, const json_t *transfers)
{
    size_t i;
    json_t *transfer;
    json_array_foreach (transfers, i, transfer)
    {
        char slot[48];
        snprintf (slot, sizeof slot, "%" JSON_INTEGER_FORMAT "/%" JSON_INTEGER_FORMAT,
                  json_integer_value (json_object_get (transfer, "partition")),
                  json_integer_value (json_object_get (transfer, "slot")));
        const json_t *other = json_object_get (found, slot);
        if (!other || json_integer_value (json_object_get (other, "total")) <
                          json_integer_value (json_object_get (transfer, "total")))
            json_object_set (found, slot, transfer);
    }
}

static json_t *s_values (json_t *map)
{
    const char *name;
    json_t *value;
    json_t *values = json_array ();
    json_object_foreach (map, name, value)
    {
        json_array_append (values, value);
    }
    json_decref (map);
    return values;
}

json_t *watch_transfers (const watch_t *self)
{
    json_t *found = json_object ();
    for (size_t i = 0; i < self->count; i++)
        if (watch_answers (self->stations[i]) && watch_shows (self, self->stations[i]))
            s_add_transfers (found, json_object_get (self->stations[i]->status, "transfers"));
    return s_values (found);
}

/* ---- requests ---- */

int watch_ask (link_t *link, request_t *request, uint64_t number)
{
    uint8_t id[LINK_ID_BYTES] = {0xc4, 8}; /* MessagePack: bin of 8 bytes */
    bytes_write_number (id + 2, number, 8);
    GIVE (request, request, id, bytes_view (id, sizeof id));
    GIVE (request, request, timeout, WATCH_ANSWER_MS);
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_KEY_BYTES + 256);
    int rc = codec_encode (&request_schema, request, &buffer);
    if (!rc)
        rc = link_ask (link, buffer_view (&buffer), id);
    buffer_clear (&buffer);
    return rc;
}

/*  Whether the displayed ring differs from that of the node whose view is shown. */
static bool s_ring_old (const watch_t *self, const station_t *station)
{
    json_int_t version = s_number (station->status, "version");
    return station == watch_speaker (self) &&
           (!self->ring || s_number (self->ring, "version") != version);
}

static bool s_plan_old (const watch_t *self, const station_t *station)
{
    json_int_t version = s_number (station->status, "version"); /* 0: it has no ring */
    return station == watch_speaker (self) && version && version != self->planned &&
           clock_now_ms () >= self->plan_due_ms;
}

/*  Whether the reply to the node's next request is already known. */
static bool s_is_known (const watch_t *self, station_t *station)
{
    if (station->ask == ASK_PING)
        return station->pong && station->pinged == link_number (&station->link);
    if (station->ask == ASK_RING)
        return !s_ring_old (self, station);
    return station->ask == ASK_PLAN && !s_plan_old (self, station);
}

static void s_next (watch_t *self, station_t *station)
{
    do
        station->ask++;
    while (s_is_known (self, station));
    if (station->ask == ASK_NOTHING) {
        station->ask = ASK_STATUS;
        station->due_ms = clock_now_ms () + WATCH_ROUND_MS;
    }
}

static void s_work (watch_t *self, station_t *station)
{
    static const char *const ops[ASK_NOTHING] = {"status", "stats", "ping", "ring", "plan"};
    uint64_t ignored = 0;
    bytes_t frame;
    uint64_t now_ms = clock_now_ms ();
    if (station->link.asked && link_answer (&station->link, &frame, &ignored, &ignored)) {
        s_take (self, station, frame);
        bytes_clear (&frame);
        s_next (self, station);
    }
    /* After a time-out or a lost connection, the round of requests starts over. */
    if (station->link.asked &&
        (!link_connected (&station->link) || now_ms > station->asked_ms + WATCH_ANSWER_MS)) {
        station->link.asked = false;
        station->ask = ASK_STATUS;
    }
    if (station->link.asked || now_ms < station->due_ms || !link_connected (&station->link))
        return;
    request_t request = {0};
    GIVE (request, &request, op, bytes_text (ops[station->ask]));
    if (!watch_ask (&station->link, &request, ++self->id))
        station->asked_ms = now_ms;
}

/*  Drops the nodes that no member lists, provided that some member responds. */
static void s_forget (watch_t *self)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++)
        self->stations[i]->listed = false;
    for (size_t i = 0; i < self->count; i++) {
        size_t j;
        json_t *member;
        if (watch_answers (self->stations[i]))
            json_array_foreach (json_object_get (self->stations[i]->status, "members"), j, member)
            {
                const char *client = s_client (member);
                station_t *station = client ? s_find (self, client) : NULL;
                if (station)
                    station->listed = true;
            }
    }
    for (size_t i = 0; i < self->count; i++)
        if (self->stations[i]->listed || self->stations[i]->given)
            self->stations[kept++] = self->stations[i];
        else
            s_destroy (self->stations[i]);
    self->count = kept;
}

void watch_work (watch_t *self)
{
    /* New nodes are appended, and are polled in the same pass. */
    for (size_t i = 0; i < self->count; i++)
        s_work (self, self->stations[i]);
    uint64_t now_ms = clock_now_ms ();
    const station_t *speaker = watch_speaker (self);
    if (now_ms > self->swept_ms + WATCH_ROUND_MS && speaker) {
        json_t *transfers = watch_transfers (self);
        rebalance_note (&self->progress, now_ms, self->moves,
                        json_object_get (speaker->status, "members"), transfers);
        json_decref (transfers);
        s_forget (self);
        self->swept_ms = now_ms;
    }
}

size_t watch_poll (const watch_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->count; i++)
        items[i] = link_pollfd (&self->stations[i]->link);
    return self->count;
}
