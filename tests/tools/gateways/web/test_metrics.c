/*  test_metrics.c - the polled replies as the samples of docs/reference/metrics.md. */
#include "client/clock.h"
#include "tests/tools/answers.h"
#include "tools/gateways/web/status_report.h"

Test (metrics, have_base_units_and_end_with_their_node)
{
    static const char *const lines[] = {
        "cartwheel_node_up{node=\"a\"} 1",
        "cartwheel_node_up{node=\"b\\\"\"} 0",
        "cartwheel_node_ready{node=\"a\"} 1",
        "cartwheel_partitions_unreadable{node=\"a\"} 12",
        "cartwheel_expiry_blocked{node=\"a\"} 1",
        "cartwheel_purge_overdue_seconds{node=\"a\"} 900",
        "cartwheel_clock_offset_seconds{node=\"a\"} -1.5",
        "# TYPE cartwheel_gets_total counter\ncartwheel_gets_total{node=\"a\"} 7\n#",
        "# TYPE cartwheel_hints gauge\ncartwheel_hints{node=\"a\"} 3\n#",
        "cartwheel_disk_full{node=\"a\"} 0",
    };
    static target_t up, down;
    up = (target_t){.callee.name = (char[]){"a"}, .listed = true, .answered_ms = clock_now_ms ()};
    up.last_status =
        answers_load ("status", "{'node':'a','ready':true,'unreadable':12,'expiry_waits':'b',"
                                "'purge_overdue':900,'members':"
                                "[{'name':'a','reachable':true,'clock_offset':-1500}]}");
    up.last_stats = answers_load ("stats", "{'gets':7,'hints':3,'disk_full':false}");
    down = (target_t){.callee.name = (char[]){"b\""}, .listed = true, .last_stats = up.last_stats};
    char *text = report_metrics (&(poller_t){.targets = (target_t *[]){&up, &down}, .count = 2});
    EACH_ROW (line, lines)
        cr_expect (strstr (text, *line), "%s is missing", *line);
    free (text);
    answer_clear (&up.last_status);
    answer_clear (&up.last_stats);
}

Test (metrics, name_the_machine_if_each_replica_has_its_own)
{
    static target_t first, shard;
    first =
        (target_t){.callee.name = (char[]){"a"}, .listed = true, .answered_ms = clock_now_ms ()};
    shard = (target_t){.callee.name = (char[]){"a#2"}, .listed = true};
    first.last_status =
        answers_load ("status", "{'node':'a','ready':true,'machines':{'spread':true},'members':["
                                "{'name':'a','reachable':true,'machine':'left'},"
                                "{'name':'b','reachable':true,'machine':'right'},"
                                "{'name':'a#2','machine':'left','shard_of':'a'}]}");
    for (uint32_t n = 2; n <= 3; n++) {
        first.last_status.status.n = n;
        char *text =
            report_metrics (&(poller_t){.targets = (target_t *[]){&first, &shard}, .count = 2});
        cr_expect (strstr (text, n == 2 ? "cartwheel_node_up{node=\"a#2\",machine=\"left\"} 0"
                                        : "cartwheel_node_up{node=\"a#2\"} 0"),
                   "%s", text);
        free (text);
    }
    answer_clear (&first.last_status);
}
