/*  test_key_ranking.c - a key's rate is the sum over all nodes, and its size the largest. */
#include "tests/tools/answers.h"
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
    replies_t replies = answers_load_all (
        "stats", "{'one':{'top_keys':[{'key':'b','rate':5.0},{'key':'a','rate':3.0,'bytes':20}]},"
                 "'two':{'top_keys':[{'key':'a','rate':4.0,'bytes':10},{'key':'c','bytes':30}]},"
                 "'idle':{}}");
    EACH_ROW (row, wanted) {
        key_ranking_t ranking = key_ranking_merge (&replies, (size_t) (row - wanted));
        cases_take_json (key_ranking_json (&ranking));
        cr_expect_eq (ranking.nodes, 2);
        key_ranking_clear (&ranking);
        cases_expect ("three nodes", *row);
    }
    replies_clear (&replies);
}
