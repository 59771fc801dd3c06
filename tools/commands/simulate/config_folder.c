/*  config_folder.c - see config_folder.h. */
#include "config_folder.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cli/command.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t MISTAKES_BYTES = 400'000;

static int s_is_config (const struct dirent *entry)
{
    size_t size = strlen (entry->d_name);
    return *entry->d_name != '.' && size > 4 && !strcmp (entry->d_name + size - 4, ".cfg");
}

/*  Lists the configuration files. */
static int s_list (config_folder_t *self, const char *path, size_t max)
{
    AUTO_FREE struct dirent **entries = NULL;
    int count = scandir (path, &entries, s_is_config, versionsort);
    if (count < 0) {
        command_say ("%s cannot be read: %s", path, strerror (errno));
        return -1;
    }
    self->files = memory_new ((size_t) count, sizeof *self->files);
    self->configs = memory_new ((size_t) count, sizeof *self->configs);
    for (int i = 0; i < count; i++) {
        self->files[self->count++] = memory_string (entries[i]->d_name);
        free (entries[i]);
    }
    if (count == 0)
        command_say ("%s has no file NODE.cfg; config/three is an example of such a directory",
                     path);
    else if ((size_t) count > max)
        command_say ("%s has %d nodes, but at most %zu can be simulated", path, count, max);
    return count > 0 && (size_t) count <= max ? 0 : -1;
}

/*  Reads all files, so that all errors are reported at once. */
static int s_read (config_folder_t *self, const char *path)
{
    char trusted[] = "security/trusted=yes"; /* A virtual node does not listen. */
    int rc = 0;
    for (size_t i = 0; i < self->count; i++) {
        AUTO (buffer_clear) buffer_t mistakes = {0};
        buffer_init (&mistakes, MISTAKES_BYTES);
        AUTO_FREE char *file = print_format ("%s/%s", path, self->files[i]);
        self->configs[i] = config_load (file, (char *[]){trusted}, 1, &mistakes);
        if (!self->configs[i]) {
            fwrite (mistakes.data, 1, mistakes.size, stderr);
            rc = -1;
        } else if (self->configs[i]->settings.bootstrap == BOOTSTRAP_MANUAL)
            self->configs[i]->settings.bootstrap = BOOTSTRAP_ALL_SEEDS; /* in place of `create` */
    }
    if (rc != 0)
        command_say ("fix the errors above first");
    return rc;
}

/* ---- consistency between files ---- */

/*  Reports a setting that differs but must be equal on all members. */
static int s_check_agreed (const config_folder_t *self, size_t index)
{
    const settings_t *one = &self->configs[0]->settings, *other = &self->configs[index]->settings;
    const char *name = strcmp (one->cluster, other->cluster) != 0 ? "cluster/name"
                       : one->partitions != other->partitions     ? "cluster/partitions"
                       : one->n != other->n                       ? "cluster/n"
                       : one->policy != other->policy             ? "conflict/policy"
                                                                  : NULL;
    if (!name)
        return 0;
    command_say ("%s and %s differ in %s; nodes of one cluster must agree on it", self->files[0],
                 self->files[index], name);
    return -1;
}

/*  Reports a setting that two nodes share but must be unique. */
static int s_check_own (const config_folder_t *self, size_t a, size_t b)
{
    const settings_t *one = &self->configs[a]->settings, *other = &self->configs[b]->settings;
    const char *name = !strcmp (one->name, other->name)       ? "node/name"
                       : !strcmp (one->client, other->client) ? "client endpoint"
                       : !strcmp (one->peer, other->peer)     ? "peer endpoint"
                       : !strcmp (one->gossip, other->gossip) ? "gossip endpoint"
                                                              : NULL;
    if (!name)
        return 0;
    command_say ("%s and %s have the same %s; each node needs its own", self->files[a],
                 self->files[b], name);
    return -1;
}

/*  Replaces a seed that names a node's bound endpoint by the node's advertised endpoint. */
static void s_settle_seed (const config_folder_t *self, char *seed, size_t size)
{
    endpoint_t wanted, bound;
    for (size_t i = 0; i < self->count; i++)
        if (!endpoint_parse (seed, &wanted) && !endpoint_parse (self->configs[i]->gossip, &bound) &&
            endpoint_same (&wanted, &bound)) {
            snprintf (seed, size, "%s", self->configs[i]->settings.gossip);
            return;
        }
}

int config_folder_load (config_folder_t *self, const char *path, size_t max)
{
    int rc = 0;
    *self = (config_folder_t){0};
    if (s_list (self, path, max) != 0 || s_read (self, path) != 0)
        return -1;
    for (size_t i = 1; i < self->count && rc == 0; i++) {
        rc = s_check_agreed (self, i);
        for (size_t k = 0; k < i && rc == 0; k++)
            rc = s_check_own (self, k, i);
    }
    for (size_t i = 0; i < self->count; i++)
        for (size_t k = 0; k < self->configs[i]->settings.seeds_count; k++)
            s_settle_seed (self, self->configs[i]->seeds[k], sizeof self->configs[i]->seeds[k]);
    return rc;
}

void config_folder_clear (config_folder_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        free (self->files[i]);
        config_destroy (&self->configs[i]);
    }
    free (self->files);
    free (self->configs);
    *self = (config_folder_t){0};
}

size_t config_folder_find (const config_folder_t *self, const char *name, size_t size)
{
    size_t i = 0;
    while (i < self->count && (strlen (self->configs[i]->settings.name) != size ||
                               memcmp (self->configs[i]->settings.name, name, size) != 0))
        i++;
    return i;
}
