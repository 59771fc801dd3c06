/*  test_key_ranking.c - a key's rate is the sum over all nodes, and its size the largest. */
#include "tests/tools/cases.h"
#include "tools/commands/status/key_ranking.h"

#define A "{'key':'a','rate':7.0,'bytes':20}"
#define B "{'key':'b','rate':5.0,'bytes':0}"
#define C "{'key':'c','rate':0.0,'bytes':30}"

Test (key_ranking, merges_the_nodes)
{
    static const char *const wanted[] = {
        "{'busiest':[],'largest':[]}",
        "{'busiest':[" A "],'largest':[" C "]}",
        "{'busiest':[" A "," B "],'largest':[" C "," A "]}",
        "{'busiest':[" A "," B "],'largest':[" C "," A "]}",
    };
    json_t *replies =
        cases_load ("{'one':{'top_keys':[{'key':'b','rate':5},{'key':'a','rate':3,'bytes':20}]},"
                    "'two':{'top_keys':[{'key':'a','rate':4,'bytes':10},{'key':'c','bytes':30}]},"
                    "'idle':{}}");
    EACH_ROW (row, wanted) {
        cases_take_json (key_ranking_merge (replies, (size_t) (row - wanted)));
        cases_expect ("three nodes", *row);
    }
    json_decref (replies);
}
