/*  top_json.c - see top_json.h. */
#include "top_json.h"

#include <math.h>

#include "print.h"
#include "redis_score.h"

static json_t *s_score (double score)
{
    if (isinf (score))
        return json_string (score > 0 ? "inf" : "-inf");
    return redis_score_is_whole (score) ? json_integer ((json_int_t) score) : json_real (score);
}

json_t *top_json_new (const cw_top_t *top)
{
    json_t *items = json_array ();
    for (size_t i = 0; i < top->count; i++) {
        const cw_bytes_t name = top->items[i].name;
        json_array_append_new (items,
                               json_pack ("{s:o,s:o}", "name",
                                          print_json_bytes (bytes_view (name.data, name.size)),
                                          "score", s_score (top->items[i].score)));
    }
    return json_pack ("{s:o}", "top", items);
}
