/*  test_config_paths.c - relative paths stay valid after the working directory is removed. */
#include "actors/runtime/config/config.h"
#include "tests/store/folder.h"

#include <sys/stat.h>

static const char s_text[] = "node\n    name = one\n    data = data\n"
                             "listen\n    client = tcp://127.0.0.1:7101\n"
                             "    peer = tcp://127.0.0.1:7102\n    gossip = tcp://127.0.0.1:7103\n"
                             "cluster\n    name = demo\n";

Test (config_paths, the_working_folder_may_be_removed)
{
    char folder[FOLDER_PATH_BYTES], start[FOLDER_PATH_BYTES + 16], data[FOLDER_PATH_BYTES + 16];
    buffer_t said;
    folder_make (folder);
    folder_write (folder, "t.cfg", s_text, sizeof s_text - 1);
    snprintf (start, sizeof start, "%s/start", folder);
    snprintf (data, sizeof data, "%s/data", folder);
    cr_assert_eq (mkdir (start, 0700), 0);
    cr_assert_eq (chdir (start), 0);
    buffer_init (&said, 65536);
    config_t *config = config_load ("../t.cfg", NULL, 0, &said);
    cr_assert_eq (rmdir (start), 0);
    cr_assert_not_null (config, "%.*s", (int) said.size, (const char *) said.data);
    cr_assert_str_eq (config->data, data);
    config_destroy (&config);
    buffer_clear (&said);
    folder_remove (folder);
}
