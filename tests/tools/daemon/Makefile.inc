##  Makefile.inc - the tests of tools/daemon/, whose modules are in no library

unit_tests += %D%/unit
%C%_unit_SOURCES = \
	%D%/test_config_draft.c \
	%D%/test_listen_option.c \
	tools/common/host_address.c \
	tools/daemon/config_draft.c \
	tools/daemon/listen_option.c
if SYSCALL_SHIM
%C%_unit_SOURCES += \
	%D%/test_input_budget.c \
	%D%/test_syscall_shim.c \
	tools/daemon/first_bytes.c \
	tools/daemon/input_budget.c \
	tools/daemon/stray_log.c \
	tools/daemon/syscall_shim.c \
	tools/daemon/zmtp_scanner.c
endif
