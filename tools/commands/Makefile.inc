##  Makefile.inc - the commands of `cartwheel` that are neither backups nor gateways

include %D%/admin/Makefile.inc
include %D%/bench/Makefile.inc
include %D%/keys/Makefile.inc
include %D%/simulate/Makefile.inc
include %D%/status/Makefile.inc
include %D%/tour/Makefile.inc
