##  Makefile.inc - the unit tests of tools/

if SYSCALL_SHIM
unit_tests += %D%/unit
endif
%C%_unit_SOURCES = \
	%D%/test_syscall_shim.c \
	tools/syscall_shim.c
