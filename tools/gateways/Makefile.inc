##  Makefile.inc - the commands of `cartwheel` that serve other programs

include %D%/http/Makefile.inc
include %D%/redis/Makefile.inc
include %D%/shared/Makefile.inc
include %D%/web/Makefile.inc
