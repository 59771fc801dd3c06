/*  removal_rig.h - for tests of removals on the mesh: an operator's request, and its reply.
 */
#ifndef CARTWHEEL_TEST_REMOVAL_RIG_H
#define CARTWHEEL_TEST_REMOVAL_RIG_H

#include "mesh.h"

static inline void removal_wish (mesh_t *mesh, size_t node, const char *name)
{
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.request = 9;
    admin->admin.op = OP_REMOVE;
    admin->admin.node = bytes_copy (name, strlen (name));
    message_destroy (&mesh->nodes[node].answer);
    mesh_tell (mesh, node, ROLE_COORDINATOR, admin);
}

/*  The status of the reply to a removal, which must contain `what`. It allows time for a second
 *  round of questions. */
static inline status_t removal_answer (mesh_t *mesh, size_t node, const char *name,
                                       const char *what)
{
    removal_wish (mesh, node, name);
    mesh_run (mesh, 100 * MS);
    const message_t *answer = mesh->nodes[node].answer;
    cr_assert_not_null (answer, "it is on disk long ago");
    cr_assert_eq (answer->admin_reply.request, 9);
    char text[LIMIT_SENTENCE_BYTES + 1];
    snprintf (text, sizeof text, "%.*s", (int) answer->admin_reply.message.size,
              (const char *) answer->admin_reply.message.data);
    cr_assert_not_null (strstr (text, what), "%s", text);
    return answer->admin_reply.status;
}

static inline status_t removal_status (const mesh_t *mesh, size_t node)
{
    cr_assert_not_null (mesh->nodes[node].answer);
    return mesh->nodes[node].answer->admin_reply.status;
}

static inline const member_t *removal_row (const mesh_t *mesh, size_t viewer, uint64_t id)
{
    const member_t *row = mesh_row (&mesh->nodes[viewer], id);
    cr_assert_not_null (row);
    return row;
}

#endif
