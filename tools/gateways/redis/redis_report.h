/*  redis_report.h - the gateway's figures, for INFO and for Prometheus. */
#ifndef CARTWHEEL_REDIS_REPORT_H
#define CARTWHEEL_REDIS_REPORT_H

#include "tools/gateways/redis/jobs/job.h"
#include "tools/gateways/shared/http_server.h"

/*  Replies to INFO, whose arguments name sections. It is the `advance` of that job. */
bool redis_report_info (job_t *job);
/*  Serves /metrics at the address of --metrics. Returns like http_server_begin. */
command_exit_t redis_report_serve (service_t *service, http_server_t *http);

#endif
