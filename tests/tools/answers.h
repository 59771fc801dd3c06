/*  answers.h - makes the decoded replies of nodes from JSON, for the tests of tools/. */
#ifndef CARTWHEEL_ANSWERS_H
#define CARTWHEEL_ANSWERS_H

#include "cases.h"
#include "client/call.h"
#include "messages/pack.h"
#include "tools/cli/replies.h"

static inline void answers_pack (buffer_t *buffer, json_t *value)
{
    if (json_is_object (value)) {
        pack_map (buffer, json_object_size (value));
        for (void *at = json_object_iter (value); at; at = json_object_iter_next (value, at)) {
            pack_text (buffer, bytes_text (json_object_iter_key (at)));
            answers_pack (buffer, json_object_iter_value (at));
        }
    } else if (json_is_array (value)) {
        pack_array (buffer, json_array_size (value));
        for (size_t i = 0; i < json_array_size (value); i++)
            answers_pack (buffer, json_array_get (value, i));
    } else if (json_is_string (value))
        pack_text (buffer, bytes_text (json_string_value (value)));
    else if (json_is_integer (value))
        pack_int (buffer, json_integer_value (value));
    else if (json_is_real (value))
        pack_double (buffer, json_real_value (value));
    else
        pack_bool (buffer, json_is_true (value));
}

static inline answer_t answers_decode (const char *op, json_t *reply)
{
    answer_t answer;
    answer_prepare (&answer, op, NULL);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    answers_pack (&buffer, reply);
    answer.frame = buffer_take (&buffer);
    if (codec_decode (answer.schema, answer.frame, &answer.other, NULL) != 0)
        abort ();
    return answer;
}

/*  Returns the reply to `op` that a text as for cases_load describes. The caller clears it. */
static inline answer_t answers_load (const char *op, const char *text)
{
    json_t *reply = cases_load (text);
    answer_t answer = answers_decode (op, reply);
    json_decref (reply);
    return answer;
}

/*  Works like answers_load, for an object that maps the names of nodes to their replies. */
static inline replies_t answers_load_all (const char *op, const char *text)
{
    replies_t replies = {0};
    json_t *all = cases_load (text);
    for (void *at = json_object_iter (all); at; at = json_object_iter_next (all, at)) {
        json_t *reply = json_object_iter_value (at);
        json_object_set_new (reply, "node", json_string (json_object_iter_key (at)));
        answer_t answer = answers_decode (op, reply);
        replies_take (&replies, &answer);
    }
    json_decref (all);
    return replies;
}

#endif
