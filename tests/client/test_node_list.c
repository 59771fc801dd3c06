/*  test_node_list.c - nodes as users write them. No name is looked up. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "client/node_list.h"

Test (node_list, completes_each_node_and_leaves_other_words)
{
    static const char *const cases[][2] = {
        {"db1:7201", "tcp://db1:7201"},
        {" db1,\ttcp://db2 , 192.0.2.1:80\n", "tcp://db1:7101 tcp://db2:7101 tcp://192.0.2.1:80"},
        {"::1 [::1] [::1]:80", "tcp://[::1]:7101 tcp://[::1]:7101 tcp://[::1]:80"},
        {"[fe80::1%eth0]:80", "tcp://[fe80::1%eth0]:80"},
        {"db1: db1:0 db1:65536 http://db1", "db1: db1:0 db1:65536 http://db1"},
        {" , ", ""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *whole = node_list_complete (cases[i][0]);
        cr_expect_str_eq (whole, cases[i][1]);
        free (whole);
    }
}
