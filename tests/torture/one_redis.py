"""one_redis.py - what one Redis does with one key: the commands that libraries.py sends. one_clock.py adds expiry.

A key's state is None, a string, a frozenset of members, or a frozenset of (field, value) or of
(member, score). A command is a tuple of strings without the key. Only a time of day is an integer, which counts
milliseconds from the history's epoch. Three commands stand for several words on the wire:

    ("MULTI", command, ...)           a transaction
    ("EVAL", name, argument, ...)     a script of SCRIPTS
    ("WATCHED", value, command)       the transaction after a WATCH and a GET that has shown `value`
"""
EXPIRING_SCRIPTS = {  # Each sets an expiry time if it answers 1.
    "prolong": "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0",
    "count": "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end return n",
    "login": "if redis.call('HSETNX', KEYS[1], 'user', ARGV[1]) == 0 then return 0 end return redis.call('PEXPIRE', KEYS[1], ARGV[2])",
    "touch": "if redis.call('EXISTS', KEYS[1]) == 0 then return 0 end redis.call('HSET', KEYS[1], 'seen', ARGV[1]) "
             "return redis.call('PEXPIRE', KEYS[1], ARGV[2])"}
SCRIPTS = {
    **EXPIRING_SCRIPTS,
    "release": "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0",
    "extend": "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('EXPIRE', KEYS[1], ARGV[2]) end return 0",
    "hit": "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end return n"}
READS = {"GET", "EXISTS", "EXPIRE", "SMEMBERS", "SISMEMBER", "HGET", "HGETALL", "ZCARD", "ZRANGE", "PEXPIRETIME"}  # EXPIRE outlasts a round
CONDITIONS = {"NX", "XX", "GETDEL", "GETSET", "HSETNX", "EVAL", "WATCHED", "GT", "ZPOPMAX", "ZCARD", "0.25"}  # ZCARD comes only beside a write
CLAIMS = {"SADD", "SREM", "HDEL", "ZREM"}
ALWAYS_WRITE = {"INCR", "GETSET", "HSET", "HINCRBY", "ZINCRBY"}
RANKING = ("ZRANGE", "0", "-1", "WITHSCORES")


def _set(state, value, *options):
    unmet = "XX" in options if state is None else "NX" in options
    return (state, None) if unmet else (value, "OK")


def _incr(state, *_):
    number = int(state or 0) + 1
    return str(number), number


def _sadd(state, member):
    members = state or frozenset()
    return members | {member}, int(member not in members)


def _srem(state, member):
    members = state or frozenset()
    return members - {member} or None, int(member in members)


def _hget(state, field):
    return state, dict(state or ()).get(field)


def _hset(state, field, value):
    fields = dict(state or ())
    return frozenset({**fields, field: value}.items()), int(field not in fields)


def _hdel(state, field):
    return _srem(state, (field, _hget(state, field)[1]))


def _hincrby(state, field, amount):
    number = int(_hget(state, field)[1] or 0) + int(amount)
    return _hset(state, field, str(number))[0], number


def _zadd(state, *words):
    """The only options are GT and CH together."""
    *options, score, member = words
    before = _hget(state, member)[1]
    if options and before is not None and float(score) <= before:
        return state, 0
    return _hset(state, member, float(score))[0], int(bool(options) or before is None)


def _zincrby(state, amount, member):
    score = (_hget(state, member)[1] or 0) + float(amount)
    return _hset(state, member, score)[0], "%.17g" % score


def _zrange(state, *_):
    return state, tuple((member, "%.17g" % score) for member, score in sorted(state or (), key=lambda pair: pair[::-1]))


def _zpopmax(state):
    top = _zrange(state)[1][-1:]
    return _hdel(state, top[0][0])[0] if top else state, top


def _multi(state, *commands):
    replies = []
    for command in commands:
        state, reply = apply(state, command)
        replies.append(reply)
    return state, tuple(replies)


def _eval(state, name, argument, *_):
    if name in ("hit", "count"):
        return _incr(state)
    if name == "login":
        return apply(state, ("HSETNX", "user", argument))
    if name == "touch":
        return (None, 0) if state is None else (_hset(state, "seen", argument)[0], 1)
    return None if name == "release" and state == argument else state, int(state == argument)


_COMMANDS = {
    **dict.fromkeys(("GET", "GETEX"), lambda state, *_: (state, state)),
    **dict.fromkeys(("EXISTS", "EXPIRE", "PEXPIRE", "PEXPIREAT"), lambda state, *_: (state, int(state is not None))),
    "SET": _set,
    "GETSET": lambda state, value: (value, state),
    "GETDEL": lambda state: (None, state),
    "DEL": lambda state: (None, int(state is not None)),
    "INCR": _incr,
    "SADD": _sadd,
    "SREM": _srem,
    "SISMEMBER": lambda state, member: (state, int(member in (state or ()))),
    "SMEMBERS": lambda state: (state, tuple(sorted(state or ()))),
    "HSET": _hset,
    "HSETNX": lambda state, field, value: _hset(state, field, value) if _hget(state, field)[1] is None else (state, 0),
    "HDEL": _hdel,
    "HINCRBY": _hincrby,
    "HGET": _hget,
    "HGETALL": lambda state: (state, tuple(sorted(state or ()))),
    "ZADD": _zadd,
    "ZINCRBY": _zincrby,
    "ZREM": _hdel,
    "ZCARD": lambda state: (state, len(state or ())),
    "ZRANGE": _zrange,
    "ZPOPMAX": _zpopmax,
    "MULTI": _multi,
    "EVAL": _eval,
    "WATCHED": lambda state, value, command: _multi(state, command) if state == value else (state, None)}


def apply(state, command):
    """Returns the next state and the reply."""
    return _COMMANDS[command[0]](state, *command[1:])


def may_write(command):
    if command[0] == "MULTI":
        return any(map(may_write, command[1:]))
    return command[0] not in READS and command[:2] != ("EVAL", "extend")


def has_written(command, reply):
    """A reply of 0 or nil says that most writes have only read."""
    if command[0] in ("MULTI", "WATCHED"):
        return any(map(has_written, command[-len(reply):], reply))
    if command[0] == "ZADD" and not has_condition(command):
        return True
    return may_write(command) and (command[0] in ALWAYS_WRITE or reply not in (0, None, ()))


def has_condition(command):
    """Such a command never merges."""
    return any(map(has_condition, command[1:])) if command[0] == "MULTI" else not (CONDITIONS | CLAIMS).isdisjoint(command)


def on_the_wire(command, key, epoch_ms):
    """The commands to send. The last one has the reply."""
    name, *rest = command
    if name in ("MULTI", "WATCHED"):
        return [("MULTI",), *(on_the_wire(one, key, epoch_ms)[0] for one in rest[name == "WATCHED":]), ("EXEC",)]
    rest = [epoch_ms + word if isinstance(word, int) else word for word in rest]
    return [(name, SCRIPTS[rest[0]], 1, key, *rest[1:]) if name == "EVAL" else (name, key, *rest)]


def reply_of(command, content, epoch_ms):
    """A reply of real_redis.plain, in the form that `apply` gives."""
    if command[0] == "PEXPIRETIME" and content >= 0:
        return content - epoch_ms
    if not isinstance(content, list):
        return content.decode(errors="replace") if isinstance(content, bytes) else content
    if command[0] in ("MULTI", "WATCHED"):
        return tuple(reply_of(*pair, epoch_ms) for pair in zip(command[-len(content):], content))
    words = [one.decode(errors="replace") for one in content]
    if command[0] in ("ZRANGE", "ZPOPMAX"):
        return tuple(zip(words[::2], words[1::2]))
    return tuple(sorted(zip(words[::2], words[1::2]) if command[0] == "HGETALL" else words))
