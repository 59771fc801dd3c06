##  Makefile.inc - the commands of `cartwheel` that serve other programs

if GATEWAYS
include %D%/http/Makefile.inc
include %D%/redis/Makefile.inc
include %D%/shared/Makefile.inc
include %D%/web/Makefile.inc
tools_libraries += $(MICROHTTPD_LIBS) $(EVENT_LIBS) $(OPENSSL_LIBS)
endif
include %D%/left_out/Makefile.inc

# Packages and source archives must be complete.
need-gateways:
if !GATEWAYS
	@echo 'this build has no gateways, and this target needs them: run configure with --enable-gateways' >&2
	@exit 1
endif
dist-hook: need-gateways
.PHONY: need-gateways
