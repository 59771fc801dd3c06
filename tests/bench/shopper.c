/*  shopper.c - see shopper.h. */
#include "shopper.h"

#include <stdio.h>
#include <string.h>

#include "messages/minmax.h"

#define STEPS_COUNT 10u
#define WORDS_COUNT 6u
constexpr uint64_t WORD_BYTES = 160;

#define LIMITER                                                                               \
    "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('EXPIRE', KEYS[1], %u) " \
    "end return n"
#define UNLOCK \
    "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"

/*  The word K stands for the key, V for a value that begins with the key, S and M for the key's
 *  lifetime in s and ms, and L for LIMITER with that lifetime. */
typedef struct {
    bool writes;
    const char *words[WORDS_COUNT + 1];
    const char *reply; /* in RESP2; NULL: the value */
} step_t;

/* clang-format off */
#define READ {false, {"GET", "K"}, NULL}
#define RENEW {true, {"EXPIRE", "K", "S"}, ":1\r\n"}
#define COUNT(n) {true, {"EVAL", "L", "1", "K"}, ":" #n "\r\n"}

/*  In the order of ask_t. */
static const struct {
    const char *prefix;
    unsigned lifetime_s;
    step_t steps[STEPS_COUNT + 1];
} KINDS[SHOPPER_KINDS] = {
    {"session", 86400, {{true, {"SET", "K", "V", "EX", "S"}, "+OK\r\n"},
                        READ, RENEW, READ, RENEW, READ, RENEW, READ, RENEW, READ}},
    {"cart", 86400,
             {{true, {"HINCRBY", "K", "milk", "1"}, ":1\r\n"},
              RENEW,
              {false, {"HGETALL", "K"}, "*2\r\n$4\r\nmilk\r\n$1\r\n1\r\n"},
              {true, {"HSET", "K", "tea", "5"}, ":1\r\n"},
              {true, {"HINCRBY", "K", "milk", "2"}, ":3\r\n"},
              {false, {"HGETALL", "K"}, "*4\r\n$4\r\nmilk\r\n$1\r\n3\r\n$3\r\ntea\r\n$1\r\n5\r\n"},
              {true, {"DEL", "K"}, ":1\r\n"},
              {false, {"HGETALL", "K"}, "*0\r\n"}}},
    {"limit", 60, {COUNT (1), COUNT (2), COUNT (3), COUNT (4), COUNT (5)}},
    {"lock", 600, {{true, {"SET", "K", "holder", "NX", "PX", "M"}, "+OK\r\n"},
                   {false, {"SET", "K", "rival", "NX", "PX", "M"}, "$-1\r\n"},
                   {true, {"EVAL", UNLOCK, "1", "K", "holder"}, ":1\r\n"}}},
};
/* clang-format on */

static const ask_t MIX[] = {ASK_SESSION, ASK_LIMIT,   ASK_SESSION, ASK_CART,    ASK_SESSION,
                            ASK_LIMIT,   ASK_SESSION, ASK_CART,    ASK_SESSION, ASK_LOCK};

static uint64_t s_keys; /* of all shoppers */

/*  Appends a string of RESP: `text`, and then dots up to `size`. */
static void s_append (buffer_t *buffer, const char *text, size_t size)
{
    size_t length = strlen (text);
    buffer_print (buffer, "$%zu\r\n%s", MAX_OF (size, length), text);
    if (size > length && buffer_reserve (buffer, size - length) == 0) {
        memset (buffer->data + buffer->size, '.', size - length);
        buffer->size += size - length;
    }
    buffer_append (buffer, "\r\n", 2);
}

static const char *s_expand (const char *word, const char *key, unsigned lifetime_s,
                             char text[WORD_BYTES])
{
    switch (word[1] == '\0' ? word[0] : '\0') {
    case 'K':
    case 'V': return key;
    case 'S': snprintf (text, WORD_BYTES, "%u", lifetime_s); return text;
    case 'M': snprintf (text, WORD_BYTES, "%u000", lifetime_s); return text;
    case 'L': snprintf (text, WORD_BYTES, LIMITER, lifetime_s); return text;
    default: return word;
    }
}

static void s_encode (shopper_t *self, const step_t *step, const char *key, unsigned lifetime_s,
                      size_t value_bytes)
{
    size_t count = 0;
    while (step->words[count] != NULL)
        count++;
    self->command.size = self->reply.size = 0;
    buffer_print (&self->command, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        const char *word = step->words[i];
        char text[WORD_BYTES];
        s_append (&self->command, s_expand (word, key, lifetime_s, text),
                  strcmp (word, "V") == 0 ? value_bytes : 0);
    }
    if (step->reply != NULL)
        buffer_append (&self->reply, step->reply, strlen (step->reply));
    else
        s_append (&self->reply, key, value_bytes);
}

void shopper_ask (shopper_t *self, ask_t ask, unsigned lifetime_s, question_t *question)
{
    static uint64_t turns; /* of all shoppers */
    if (self->command.data == NULL) {
        buffer_init (&self->command, SIZE_MAX);
        buffer_init (&self->reply, SIZE_MAX);
        self->turn = turns++; /* so that they are not in step */
    }
    size_t kind =
        (ask == ASK_SHOP ? MIX[self->turn++ % (sizeof MIX / sizeof *MIX)] : ask) - ASK_SESSION;
    const step_t *step = &KINDS[kind].steps[self->lives[kind].step];
    if (self->lives[kind].step == 0)
        self->lives[kind].key = s_keys++;
    self->lives[kind].step = step[1].words[0] != NULL ? self->lives[kind].step + 1 : 0;
    char key[48];
    snprintf (key, sizeof key, "%s:%010llu", KINDS[kind].prefix,
              (unsigned long long) self->lives[kind].key);
    s_encode (self, step, key, lifetime_s > 0 ? lifetime_s : KINDS[kind].lifetime_s,
              question->value.size);
    question->put = step->writes;
    question->command = buffer_view (&self->command);
    question->reply = buffer_view (&self->reply);
}

void shopper_clear (shopper_t *self)
{
    buffer_clear (&self->command);
    buffer_clear (&self->reply);
}

uint64_t shopper_keys (void)
{
    return s_keys;
}
