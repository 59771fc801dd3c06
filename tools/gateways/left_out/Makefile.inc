##  Makefile.inc - what takes the place of the gateways in a build without them

if !GATEWAYS
libtools_a_SOURCES += %D%/left_out.c
endif
EXTRA_DIST += %D%/README.md
