##  Makefile.inc - the checkers that only stories add to a run

libstories_a_SOURCES += \
	%D%/backlogs.c %D%/backlogs.h \
	%D%/blind_writes.c %D%/blind_writes.h \
	%D%/chosen_writes.c %D%/chosen_writes.h \
	%D%/counts.c %D%/counts.h \
	%D%/data_path.c %D%/data_path.h \
	%D%/foundings.c %D%/foundings.h \
	%D%/lags.c %D%/lags.h \
	%D%/linearizable.c %D%/linearizable.h \
	%D%/needless_repeats.c %D%/needless_repeats.h \
	%D%/one_redis.c %D%/one_redis.h \
	%D%/one_server.c %D%/one_server.h \
	%D%/redis_model.c %D%/redis_model.h \
	%D%/region_loss.c %D%/region_loss.h \
	%D%/shop_history.c %D%/shop_history.h \
	%D%/shop_mints.c %D%/shop_mints.h \
	%D%/shop_replies.c %D%/shop_replies.h \
	%D%/shop_space.c %D%/shop_space.h \
	%D%/tokens.c %D%/tokens.h
EXTRA_DIST += %D%/README.md
