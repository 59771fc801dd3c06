##  Makefile.inc - a key's read, its waiting commands, and its write

libtools_a_SOURCES += \
	%D%/batch.c %D%/batch.h \
	%D%/batch_read.c %D%/batch_read.h \
	%D%/batch_request.c %D%/batch_request.h \
	%D%/batch_write.c %D%/batch_write.h \
	%D%/batcher.c %D%/batcher.h \
	%D%/concurrency_limit.c %D%/concurrency_limit.h \
	%D%/doubtful_read.c %D%/doubtful_read.h \
	%D%/fast_path.c %D%/fast_path.h \
	%D%/job_queue.c %D%/job_queue.h \
	%D%/key_turn.c %D%/key_turn.h \
	%D%/lanes.c %D%/lanes.h \
	%D%/lazy_renewal.c %D%/lazy_renewal.h \
	%D%/ordering.c %D%/ordering.h \
	%D%/readers_first.c %D%/readers_first.h
