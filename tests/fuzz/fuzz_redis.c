/*  fuzz_redis.c - fuzzes the parser of `cartwheel redis`, and its commands on one key.
 *
 *  The commands do not depend on how the bytes are cut, and come back from their own encoding. A
 *  command that fails changes nothing, and a node can decode the write of all of them. Each word
 *  is also read as a score and as a bound. A ranking that commands have kept is the sorted key.
 */
#include <assert.h>
#include <math.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/request.h"
#include "tools/gateways/redis/commands/ranking.h"
#include "tools/gateways/redis/jobs/resp_parser.h"
#include "tools/gateways/redis/commands/verb.h"

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

typedef struct {
    words_t *commands;
    size_t count;
    resp_t encoded;
    const char *error;
} parsed_t;

static parsed_t s_parse (bytes_t input, size_t piece)
{
    parsed_t parsed = {.encoded.buffer.maximum = SIZE_MAX};
    resp_parser_t parser;
    resp_parser_init (&parser);
    for (size_t at = 0; at < input.size && !parser.error;) {
        words_t words;
        size_t size = MIN_OF (input.size - at, piece);
        at += resp_parser_feed (&parser, bytes_view (input.data + at, size), &words);
        assert (parser.words.capacity <= 8 * at + 4096);
        if (words.count == 0)
            continue;
        parsed.commands = memory_grow (parsed.commands, parsed.count, sizeof words);
        parsed.commands[parsed.count++] = words;
        resp_array (&parsed.encoded, words.count);
        for (size_t i = 0; i < words.count; i++)
            resp_bulk (&parsed.encoded, words.items[i]);
    }
    parsed.error = parser.error;
    resp_parser_clear (&parser);
    return parsed;
}

static void s_clear (parsed_t *parsed)
{
    for (size_t i = 0; i < parsed->count; i++)
        free (parsed->commands[i].items);
    free (parsed->commands);
    buffer_clear (&parsed->encoded.buffer);
}

static void s_expect (parsed_t parsed, bytes_t encoded, const char *error)
{
    assert (parsed.error == error && bytes_equal (buffer_view (&parsed.encoded.buffer), encoded));
    s_clear (&parsed);
}

static void s_check_score (bytes_t word)
{
    char room[REDIS_SCORE_BYTES];
    double score, back;
    redis_score_bound_t bound;
    bool bounds = redis_score_read_bound (word, &bound);
    assert (!bounds || !isnan (bound.score));
    if (!score_read (word, &score))
        return;
    assert (bounds && !bound.open && bound.score == score);
    assert (score_read (redis_score_print (room, score), &back) && back == score);
    assert (score_read (redis_score_value (room, score), &back) && back == score);
}

static void s_check_ranking (key_copy_t *key)
{
    const ranking_t *ranking = key->ranking;
    assert (!ranking || ranking->count == key->count);
    for (size_t i = 0; ranking && i < ranking->count; i++) {
        double score;
        assert (ranking_find (key, ranking->members[i].name, &score));
        assert (score == ranking->members[i].score &&
                ranking_place (key, ranking->members[i]) == i);
    }
}

static void s_run (const verb_t *table, words_t words, key_copy_t *key)
{
    action_t action = {verb_find (table, words.items[0]), words.items, words.count,
                       .value_bytes = 100, .reply.buffer.maximum = SIZE_MAX};
    size_t changes = key->changes;
    if (!action.verb || !verb_takes (action.verb, words.count))
        return;
    action.verb = action.verb->choose ? action.verb->choose (&action) : action.verb;
    action_run (&action, key);
    s_check_ranking (key);
    assert (action.reply.buffer.data[0] != '-' || key->changes == changes);
    assert ((key->type == KEY_NONE) == (key->count == 0) && key->expiry_ms > key->now_ms);
    buffer_clear (&action.reply.buffer);
}

static void s_check_write (key_copy_t *key)
{
    request_t request = {0}, decoded;
    buffer_t frame = {.maximum = SIZE_MAX};
    char why[LIMIT_SENTENCE_BYTES];
    if (!key_copy_write (key, 3000, &request))
        return;
    GIVE (request, &request, key, bytes_text ("k"));
    (void) codec_encode (&request_schema, &request, &frame);
    op_t op = request_decode (buffer_view (&frame), &decoded, why, sizeof why);
    assert (op != OP_COUNT);
    request_clear (&decoded);
    codec_clear (&request_schema, &request);
    buffer_clear (&frame);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    parsed_t parsed = s_parse (bytes_view (data, size), size);
    bytes_t encoded = buffer_view (&parsed.encoded.buffer);
    s_expect (s_parse (bytes_view (data, size), 1 + size % 3), encoded, parsed.error);
    s_expect (s_parse (encoded, encoded.size), encoded, NULL);

    /* The size chooses what the store has: a string, a hash, both or nothing; and an end. */
    value_t value = {.bytes = bytes_text ("7")};
    field_values_t field = {.name = bytes_text ("a"), .count = 3};
    const get_reply_t read = {.values = {&value, size & 1},
                              .fields = {&field, size >> 1 & 1},
                              .ends = 1700000000000,
                              .ttl_ms = size & 4};
    key_copy_t key;
    key_copy_init (&key, &read, (key_details_t){.newest = KEY_HASH}, (int64_t) read.ends);
    for (size_t i = 0; i < parsed.count; i++) {
        s_run (on_strings, parsed.commands[i], &key);
        s_run (on_hashes_and_sets, parsed.commands[i], &key);
        s_run (on_scores, parsed.commands[i], &key);
        s_run (on_ranks, parsed.commands[i], &key);
        s_run (on_expiry, parsed.commands[i], &key);
        for (size_t word = 0; word < parsed.commands[i].count; word++)
            s_check_score (parsed.commands[i].items[word]);
    }
    s_check_write (&key);
    key_copy_clear (&key);
    s_clear (&parsed);
    return 0;
}
