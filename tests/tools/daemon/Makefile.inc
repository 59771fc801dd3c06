##  Makefile.inc - the tests of tools/daemon/

if SYSCALL_SHIM
unit_tests += %D%/unit
endif
%C%_unit_SOURCES = \
	%D%/test_syscall_shim.c \
	tools/daemon/input_budget.c \
	tools/daemon/syscall_shim.c
