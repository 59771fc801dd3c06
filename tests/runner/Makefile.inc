##  Makefile.inc - the parts of tests/run

EXTRA_DIST += \
	%D%/count.awk \
	%D%/deadline \
	%D%/failures.awk \
	%D%/ordinary_user.sh \
	%D%/report.sh \
	%D%/schedule.sh \
	%D%/test_count.sh \
	%D%/test_short.sh \
	%D%/times
