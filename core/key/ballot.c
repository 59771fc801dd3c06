/*  ballot.c - see ballot.h. */
#include "ballot.h"

ballot_t ballot_promised (const object_t *object)
{
    return (ballot_t){object->promise_us, object->promise_id};
}

ballot_t ballot_accepted (const object_t *object)
{
    return (ballot_t){object->accepted_us, object->accepted_id};
}

int ballot_compare (ballot_t a, ballot_t b)
{
    return a.us != b.us ? (a.us > b.us) - (a.us < b.us) : (a.id > b.id) - (a.id < b.id);
}

static object_t s_compose (const object_t *promised, const object_t *accepted,
                           const object_t *revised)
{
    return (object_t){.promise_us = promised->promise_us,
                      .promise_id = promised->promise_id,
                      .accepted_us = accepted->accepted_us,
                      .accepted_id = accepted->accepted_id,
                      .proposal = bytes_lend (accepted->proposal),
                      .revisions = bytes_lend (revised->revisions)};
}

object_t ballot_keep (const object_t *object)
{
    return s_compose (object, object, object);
}

object_t ballot_merge (const object_t *a, const object_t *b)
{
    if (!ballot_any (b))
        return ballot_keep (a);
    int accepted = ballot_compare (ballot_accepted (a), ballot_accepted (b));
    if (accepted == 0) /* A commit has no proposal, and wins. */
        accepted = bytes_compare (b->proposal, a->proposal);
    /* A list of revisions begins with its highest number. */
    return s_compose (ballot_compare (ballot_promised (a), ballot_promised (b)) > 0 ? a : b,
                      accepted > 0 ? a : b, bytes_compare (a->revisions, b->revisions) > 0 ? a : b);
}

bool ballot_alone (const object_t *object)
{
    const context_t *context = &object->context;
    return object->siblings.count + context->vv.count + context->ex.count + context->scopes.count ==
           0;
}

object_t ballot_apply (const object_t *object, const object_t *ballots)
{
    object_t result = ballot_merge (object, ballots);
    result.context = object->context;
    result.siblings = object->siblings;
    return result;
}

object_t ballot_strip (const object_t *object)
{
    return (object_t){.context = object->context, .siblings = object->siblings};
}
