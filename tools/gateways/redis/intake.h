/*  intake.h - turns a command into a job: finds its verb, checks it, and collects a MULTI. */
#ifndef CARTWHEEL_INTAKE_H
#define CARTWHEEL_INTAKE_H

#include "tools/gateways/redis/jobs/job.h"

/*  Consumes the words, and returns a job that has not started. No exclusive job of the connection
 *  may be unfinished. */
job_t *intake_take (caller_t *caller, words_t words);
/*  A job without a command. The caller writes its reply. */
job_t *intake_new_reply (caller_t *caller);

#endif
