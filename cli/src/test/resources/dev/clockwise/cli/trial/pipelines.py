"""redis-py's default pipeline is a transaction. Each command must run once, and the replies must keep their order."""
import sys

import redis

client = redis.Redis("127.0.0.1", int(sys.argv[1]))
counter_keys = [f"count:{i}" for i in range(30)]

for round_number, _ in enumerate(sys.stdin, 1):
    pipeline = client.pipeline()
    expected = []
    for i, key in enumerate(counter_keys, 1):
        pipeline.incrby(key, i).hset(f"user:{i}", "seen", round_number).hget(f"user:{i}", "seen")
        expected += [round_number * i, int(round_number == 1), b"%d" % round_number]
    pipeline.mget(counter_keys)
    expected.append([b"%d" % (round_number * i) for i in range(1, len(counter_keys) + 1)])
    replies = pipeline.execute()
    assert replies == expected, (round_number, replies)
    print("ok", flush=True)
