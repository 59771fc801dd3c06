#  failures.awk - picks the failed tests and their messages from the log of one stage.
#
#      awk -v source=FOLDER/ -f failures.awk LOG ...
#
#  Each line comes once, and without that folder's name. Criterion prints a test's messages with
#  [----] before its name. Only the first ones are kept, so that later names have room.

BEGIN { MAX_LINES = 24; MAX_MESSAGES = 4; MAX_COLUMNS = 300 }

{
    gsub(/\033\[[0-9;]*m/, "")
    if (at = index($0, source))
        $0 = substr($0, 1, at - 1) substr($0, at + length(source))
}

!/^(FAIL|ERROR|\[FAIL|\[----\] +[^ ]|SUMMARY|[A-Za-z.]*Error)/ || seen[$0]++ { next }
/^\[FAIL/ { messages = 0 }
/^\[----\]/ && ++messages > MAX_MESSAGES { next }
++lines <= MAX_LINES { print "    " substr($0, 1, MAX_COLUMNS) }
