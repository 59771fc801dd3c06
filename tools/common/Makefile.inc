##  Makefile.inc - modules of more than one program

libtools_a_SOURCES += \
	%D%/archive.c %D%/archive.h \
	%D%/atomic_file.c %D%/atomic_file.h \
	%D%/base64.c %D%/base64.h \
	%D%/cleanup.h \
	%D%/descriptors.c %D%/descriptors.h \
	%D%/host_address.c %D%/host_address.h \
	%D%/init_process.c %D%/init_process.h \
	%D%/json_text.c %D%/json_text.h \
	%D%/key_copy.c %D%/key_copy.h \
	%D%/print.c %D%/print.h \
	%D%/progress_bar.c %D%/progress_bar.h \
	%D%/redis_layout.c %D%/redis_layout.h \
	%D%/redis_score.c %D%/redis_score.h \
	%D%/resp.c %D%/resp.h \
	%D%/secret_line.c %D%/secret_line.h \
	%D%/secret_places.c %D%/secret_places.h \
	%D%/timestamp.c %D%/timestamp.h \
	%D%/top_json.c %D%/top_json.h
