##  Makefile.inc - what operators ask of a node

libcore_a_SOURCES += \
	%D%/crowding.c %D%/crowding.h \
	%D%/follower_list.c %D%/follower_list.h \
	%D%/forward.c %D%/forward.h \
	%D%/inspect.c %D%/inspect.h \
	%D%/lag.c %D%/lag.h \
	%D%/margins.c %D%/margins.h \
	%D%/pauses.h \
	%D%/plan.c %D%/plan.h \
	%D%/plan_state.h \
	%D%/plan_votes.c \
	%D%/plan_warnings.c \
	%D%/report.c %D%/report.h \
	%D%/ring_survey.c %D%/ring_survey.h \
	%D%/slow_requests.c %D%/slow_requests.h \
	%D%/slow_member.c %D%/slow_member.h \
	%D%/stale_tokens.c %D%/stale_tokens.h \
	%D%/statistics.c %D%/statistics.h \
	%D%/time_account.c %D%/time_account.h \
	%D%/top_keys.c %D%/top_keys.h
