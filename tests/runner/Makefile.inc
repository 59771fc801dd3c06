##  Makefile.inc - the parts of tests/run

EXTRA_DIST += \
	%D%/count.awk \
	%D%/failures.awk \
	%D%/report.sh \
	%D%/schedule.sh \
	%D%/test_count.sh \
	%D%/times
