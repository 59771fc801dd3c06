/*  owner.pml - what an owner has in memory when a request reaches it.
 *
 *  Only an owner's disk is part of the model's state. Its memory is made anew for each request: the
 *  disk, merged with any choice of the messages that have ever been sent. If the answer waits for a
 *  flush, the memory is copied to the disk. Otherwise it is dropped, which is a power cut. Without
 *  a power cut, the next request chooses the same messages again.
 *
 *  Each part of a state merges by a maximum. So three messages stand for any number of them: those
 *  with the highest promise, the highest accepted ballot, and the newest data.
 */

/*  These are 0 between two steps. */
byte owner;
byte late_promise; /* a ballot */
byte late_accept;  /* a round */
bit late_open;     /* The message of `late_accept` is its proposal, and not its commit. */
byte late_data;    /* a value */

hidden Object memory; /* It is valid within one d_step. */

#define EACH_ROUND(option) \
    option (1) option (2) option (3) option (4) option (5) option (6) option (7)
#define LATE_ACCEPT(n) \
    :: rounds[n].proposed && rounds[n].ballot > ACCEPTED (disk[owner]) -> \
        late_accept = n; late_open = true \
    :: rounds[n].committed && !IS_CLOSED (disk[owner], rounds[n].ballot) && \
       rounds[n].ballot >= ACCEPTED (disk[owner]) -> late_accept = n
#define RAISES(b) ((b) > disk[owner].promise && (b) > rounds[late_accept].ballot)
#define LATE_PROMISE(n) \
    :: RAISES (rounds[n].ballot) -> late_promise = rounds[n].ballot \
    :: rounds[n].saves && RAISES (rounds[n].ballot + 1) -> late_promise = rounds[n].ballot + 1
#define CARRIED(n, is_open) (is_open && !rounds[n].confirms -> 0 : rounds[n].value)
/*  Data comes without ballots, or with a commit that a higher accepted ballot hides. */
#define LATE_DATA(n) \
    :: rounds[n].committed && REVISION (rounds[n].value) > REVISION (disk[owner].data) && \
       REVISION (rounds[n].value) > REVISION (CARRIED (late_accept, late_open)) && \
       (rounds[rounds[n].value].bare || others || rounds[n].ballot < ACCEPTED (disk[owner]) || \
        rounds[n].ballot < rounds[late_accept].ballot) -> late_data = rounds[n].value

/*  Chooses among the messages that would change the owner's state. */
inline choose_late_messages () {
    if :: true EACH_ROUND (LATE_ACCEPT) fi;
    if :: true EACH_ROUND (LATE_PROMISE) fi;
    if :: true EACH_ROUND (LATE_DATA) fi
}

inline merge_round (sent, proposes) {
    merge (memory, rounds[sent].ballot, sent, proposes, CARRIED (sent, proposes))
}

inline load () {
    copy (memory, disk[owner]);
    merge_round (late_accept, late_open);
    merge (memory, late_promise, 0, 0, late_data);
    late_promise = 0; late_accept = 0; late_open = 0; late_data = 0
}

inline flush () { copy (disk[owner], memory) }

/*  replica_acks */
inline answer_vote () {
    if
    :: mistake != VOTE_BEFORE_FLUSH -> flush ()
    :: else
    fi
}

/*  acceptor_answer_look, and acceptor_note_merge. A SHORT_COMMIT holds no answer back. */
#define IS_SHORT_COMMIT(v) (rounds[v].at_peers && requests[(v - 1) / TRIES].home == BIT (owner))
inline answer_look () {
    if
    :: memory.data != disk[owner].data && !IS_SHORT_COMMIT (memory.data) &&
       mistake != LOOK_BEFORE_FLUSH -> flush ()
    :: else
    fi
}

/*  acceptor_takes_step */
#define TAKES_PROMISE(ballot, tag) \
    (memory.promise == ballot || memory.promise < ballot && \
     IS_CLOSED (memory, memory.promise) && REVISION (memory.data) == REVISION (tag))
#define TAKES_DECISION(o, n) \
    (disk[o].promise <= rounds[n].ballot || mistake == SECOND_IGNORES_PROMISE)

/*  s_agrees in acceptor.c */
#define HOME_AGREES(peer, ballot) \
    (memory.data == peer.data && \
     (!memory.open && ACCEPTED (memory) == ACCEPTED (peer) || mistake == HOME_IGNORES_BALLOTS) && \
     (memory.promise <= ballot || mistake == HOME_IGNORES_PROMISE))

/*  A peer stores SHORT_DECIDE, and shows it to nobody before the flush (unflushed.h). From then on
 *  repair can carry the commit to any owner. */
inline store_decision (decided) {
    load (); merge_round (decided, false); flush (); note_commit (decided)
}
