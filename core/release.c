/*  release.c - see release.h. */
#include "release.h"

#include <stdio.h>

#include "capabilities.h"
#include "messages/limits.h"

#define BASE 1000u

uint32_t release_parse (const char *version)
{
    uint32_t release = 0;
    for (int i = 0; version != NULL && i < 3; i++) {
        const char *start = version;
        uint32_t part = 0;
        while (*version >= '0' && *version <= '9' && part < BASE)
            part = part * 10 + (uint32_t) (*version++ - '0');
        if (version == start || part >= BASE || (i < 2 && *version != '.'))
            return 0;
        version++;
        release = release * BASE + part;
    }
    return release;
}

bytes_t release_text (uint32_t release)
{
    char text[16];
    int size = snprintf (text, sizeof text, "%u.%u.%u", release / BASE / BASE,
                         release / BASE % BASE, release % BASE);
    return release > 0 ? bytes_copy (text, (size_t) size) : bytes_view (NULL, 0);
}

bool release_is_old (uint32_t release)
{
    return release > 0 && release < RELEASE_OLDEST;
}

uint32_t release_of_version (bytes_t version)
{
    char text[16] = "";
    for (size_t i = 0; i < version.size && i < sizeof text - 1; i++)
        text[i] = (char) version.data[i];
    return release_parse (text);
}

bool release_is_old_version (bytes_t version)
{
    return release_is_old (release_of_version (version));
}

uint32_t release_of_old (uint64_t capabilities)
{
    if (CAPABILITIES_LACKING (capabilities, CAPABILITIES_REQUIRED) == 0)
        return 0;
    return release_parse (capabilities & CAPABILITY_PACKED    ? "0.8.0"
                          : capabilities & CAPABILITY_BRIEF   ? "0.7.0"
                          : capabilities & CAPABILITY_PAXOS   ? "0.6.0"
                          : capabilities & CAPABILITY_CHANGES ? "0.5.0"
                          : capabilities & CAPABILITY_TYPES   ? "0.4.0"
                                                              : "0.3.0");
}

void release_explain (bytes_t node, bytes_t version, char *why)
{
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "%.*s runs %.*s, and releases before 0.9.0 form no cluster with this one: stop all "
              "nodes and start them with the new version, or upgrade in the steps of "
              "upgrade.md#skipping-a-release (from 0.8.0, to 0.10.0 first)",
              (int) node.size, (const char *) node.data, (int) version.size,
              (const char *) version.data);
}

bool release_find_old (const status_reply_t *status, char *why)
{
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        /* A node of 0.3.0 reports neither its version nor the availability. */
        bool first = member->version.size == 0 && bytes_equal (member->name, status->node) &&
                     !HAS (status_reply, status, unreadable);
        bytes_t version = first ? bytes_text ("0.3.0") : member->version;
        if (member->reachable && release_is_old_version (version)) {
            release_explain (member->name, version, why);
            return true;
        }
    }
    return false;
}
