/*  unclean_stop.c - see unclean_stop.h. */
#include "unclean_stop.h"

#include <stdio.h>
#include <string.h>

#include "store/folder.h"

#define BOOT_FILE "boot"
constexpr uint64_t WORD_BYTES = 64;

/*  The file's one line: the machine's boot id, and the durability of the process. */
typedef struct {
    char machine[WORD_BYTES];
    char durability[WORD_BYTES];
} note_t;

/*  In place of a durability: the machine stopped, and writes may still be missing. */
static const char s_unclean[] = "unclean";

static const char *s_word (durability_t durability)
{
    switch (durability) {
    case DURABILITY_BATCH: return "batch";
    case DURABILITY_PERIODIC: return "periodic";
    case DURABILITY_NONE: break;
    }
    return "none";
}

/*  Reads up to two words of a file. Returns whether it exists. */
static bool s_read (const char *folder, const char *name, note_t *note)
{
    char line[2 * WORD_BYTES];
    bool exists = folder_load (folder, name, line, sizeof line) >= 0;
    sscanf (line, "%63s %63s", note->machine, note->durability);
    return exists;
}

int unclean_stop_begin (const char *folder, durability_t durability, bool *unclean, char *why)
{
    char line[3 * WORD_BYTES];
    note_t now = {.machine = "unknown"}, before = {.machine = ""};
    s_read ("/proc/sys/kernel/random", "boot_id", &now);
    bool stopped = s_read (folder, BOOT_FILE, &before) && strcmp (before.machine, now.machine) != 0;
    *unclean = (stopped && strcmp (before.durability, s_word (DURABILITY_BATCH)) != 0) ||
               strcmp (before.durability, s_unclean) == 0;
    snprintf (line, sizeof line, "%s %s\n", now.machine,
              *unclean ? s_unclean : s_word (durability));
    return folder_write_marker (folder, BOOT_FILE, line, why);
}

void unclean_stop_end (const char *folder)
{
    /* If the file reappears after a power cut, the next start counts as unclean. That only costs
     * work. */
    folder_remove_marker (folder, BOOT_FILE);
}
