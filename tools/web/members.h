/*  members.h - /api/plan and /api/members: a join, a leave or a removal, foretold or carried out.
 *
 *  The cautions are those of the command line (tools/caution.h). Nothing is kept between a plan and
 *  its order: the order names the harm that the operator has accepted, and the cluster is looked at
 *  again. README.md has the fields.
 */
#ifndef CARTWHEEL_WEB_MEMBERS_H
#define CARTWHEEL_WEB_MEMBERS_H

#include "tools/http/gateway.h"

#define MEMBERS_BODY_BYTES 4096u

/*  Answers the plan of the change in the visit's body. With `acts` the change is made too. */
void members_begin (visit_t *visit, bool acts);

#endif
