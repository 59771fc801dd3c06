/*  fuzz_config.c - fuzzes configuration files. Each is either complete, or refused with messages
 *  that give the place.
 *
 *  An input may begin with --set strings, each ended by a NUL. The last part is the file.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "actors/runtime/config/config.h"
#include "actors/runtime/config/zpl.h"
#include "messages/memory.h"

#define SETS_MAX 4u
constexpr uint64_t MISTAKES_BYTES = 1 << 20;

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

static void s_lines (const uint8_t *data, size_t size)
{
    zpl_t zpl;
    zpl_line_t *line = memory_new (1, sizeof *line);
    unsigned last = 0;
    zpl_init (&zpl, data, size);
    while (zpl_next (&zpl, line)) {
        s_must (line->number > last && line->mistakes_count <= ZPL_MISTAKES_COUNT);
        s_must (line->name[0] != '\0' || line->mistakes_count > 0);
        last = line->number;
    }
    free (line);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    char *sets[SETS_MAX];
    size_t count = 0;
    const uint8_t *end;
    while (count < SETS_MAX && size > 0 && (end = memchr (data, 0, size)) != NULL) {
        sets[count++] = memory_text (data, (size_t) (end - data));
        size -= (size_t) (end - data) + 1;
        data = end + 1;
    }
    s_lines (data, size);
    char path[64];
    int file = memfd_create ("config", 0);
    s_must (file >= 0 && write (file, data, size) == (ssize_t) size);
    snprintf (path, sizeof path, "/proc/self/fd/%d", file);
    buffer_t mistakes;
    buffer_init (&mistakes, MISTAKES_BYTES);
    config_t *config = config_load (path, sets, count, &mistakes);
    s_must ((config == NULL) == (mistakes.size > 0) && !mistakes.overflowed);
    if (config != NULL)
        s_must (config->settings.n >= 1 && config->settings.n <= LIMIT_REPLICAS &&
                config->settings.partitions >= 1 && config->settings.name[0] != '\0');
    else
        s_must (mistakes.data[mistakes.size - 1] == '\n');
    config_destroy (&config);
    buffer_clear (&mistakes);
    close (file);
    while (count > 0)
        free (sets[--count]);
    return 0;
}
