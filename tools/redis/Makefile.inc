##  Makefile.inc - `cartwheel redis`

cartwheel_SOURCES += \
	%D%/layout.c %D%/layout.h
