/*  test_availability.c - the availability of each partition, given unreachable nodes, rebuilding
 *  slots and full disks.
 */
#include "drive.h"

#include "core/availability.h"

typedef struct {
    settings_t settings;
    message_t *snapshot;
    uint8_t refuses[LIMIT_N + 1]; /* of each node */
} scene_t;

static scene_t s_scene (size_t members)
{
    scene_t scene = {.settings = drive_settings (4, 3, 2, 2)};
    scene.snapshot = drive_snapshot (&scene.settings, members);
    return scene;
}

/*  Looks, as node 1 sees the scene, and ends it. */
static availability_t s_look (scene_t *scene)
{
    const member_list_t *members = &scene->snapshot->snapshot.members;
    ring_t *ring = ring_new (&scene->snapshot->snapshot);
    peer_status_t items[LIMIT_N];
    peers_t peers = {.peers = {.items = items}};
    for (size_t i = 1; i < members->count; i++)
        items[peers.peers.count++] = (peer_status_t){.node = members->items[i].node,
                                                     .reachable = members->items[i].reachable,
                                                     .refuses = scene->refuses[i + 1]};
    ring_apply_peers (ring, &peers, 1);
    availability_t availability =
        availability_compute (ring, &(settings_t){.partitions = 4, .n = 3, .r = 2, .w = 2},
                              scene->refuses[1], NULL, NULL);
    ring_destroy (&ring);
    message_destroy (&scene->snapshot);
    return availability;
}

static void s_expect (scene_t scene, availability_t wanted)
{
    availability_t found = s_look (&scene);
    cr_assert_eq (found.unreadable, wanted.unreadable);
    cr_assert_eq (found.sloppy, wanted.sloppy);
    cr_assert_eq (found.unwritable, wanted.unwritable);
    cr_assert_eq (found.ownerless, wanted.ownerless);
    cr_assert_eq (found.spare_reads, wanted.spare_reads);
    cr_assert_eq (found.spare_writes, wanted.spare_writes);
}

Test (availability, all_is_served_and_some_may_fail)
{
    s_expect (s_scene (3), (availability_t){.spare_reads = 1, .spare_writes = 1});
    s_expect (s_scene (5), (availability_t){.spare_reads = 1, .spare_writes = 3});
}

Test (availability, without_a_ring_there_is_nothing)
{
    availability_t availability = availability_compute (
        NULL, &(settings_t){.partitions = 4, .n = 3, .r = 2, .w = 2}, 0, NULL, NULL);
    cr_assert_eq (availability.unreadable, 4);
    cr_assert_eq (availability.unwritable, 4);
}

Test (availability, too_few_members_serve_nothing)
{
    s_expect (s_scene (1), (availability_t){.unreadable = 4, .unwritable = 4});
    s_expect (s_scene (2), (availability_t){0});
}

Test (availability, others_stand_in_for_owners_in_writes_alone)
{
    scene_t scene = s_scene (5);
    member_t *members = scene.snapshot->snapshot.members.items;
    members[1].reachable = members[2].reachable = false;
    /* Partitions 0, 1 and 2 each have node 2, node 3 or both. The last has neither. */
    availability_t availability = s_look (&scene);
    cr_assert_eq (availability.unreadable, 2);
    cr_assert_eq (availability.unwritable, 0);
    cr_assert_eq (availability.spare_writes, 1);
}

Test (availability, a_slot_that_is_rebuilt_answers_no_read)
{
    scene_t scene = s_scene (3);
    slot_t *slot = scene.snapshot->snapshot.slots.items;
    slot->phase = SLOT_REBUILD;
    s_expect (scene, (availability_t){.spare_writes = 1});
    scene = s_scene (3);
    slot = scene.snapshot->snapshot.slots.items;
    slot[0].phase = slot[1].phase = SLOT_REBUILD;
    s_expect (scene, (availability_t){.unreadable = 1, .spare_writes = 1});
}

Test (availability, a_full_disk_takes_no_writes)
{
    scene_t scene = s_scene (3);
    scene.refuses[2] = REFUSES_WRITES;
    s_expect (scene, (availability_t){.spare_reads = 1});
    scene = s_scene (3);
    scene.refuses[1] = scene.refuses[2] = REFUSES_WRITES;
    s_expect (scene, (availability_t){.unwritable = 4, .spare_reads = 1});
}

Test (availability, who_has_no_room_for_hints_stands_in_for_nobody)
{
    scene_t scene = s_scene (4);
    for (size_t i = 1; i <= 4; i++)
        scene.refuses[i] = REFUSES_HINTS;
    s_expect (scene, (availability_t){.spare_reads = 1, .spare_writes = 1});
}

Test (availability, one_owner_and_a_fallback_still_find_values)
{
    scene_t scene = s_scene (5);
    member_t *members = scene.snapshot->snapshot.members.items;
    members[1].reachable = members[2].reachable = members[3].reachable = false;
    scene.refuses[1] = scene.refuses[5] = REFUSES_HINTS; /* a read needs no room */
    /* Partitions 0 and 2 have one owner left, 1 has none, and 3 has two. */
    s_expect (scene, (availability_t){.unreadable = 3, .sloppy = 2, .unwritable = 3});
    scene = s_scene (5);
    members = scene.snapshot->snapshot.members.items;
    members[1].reachable = members[2].reachable = members[3].reachable = false;
    s_expect (scene, (availability_t){.unreadable = 3, .sloppy = 2, .ownerless = 1});
}
