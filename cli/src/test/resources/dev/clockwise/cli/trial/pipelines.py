"""redis-py's default pipeline is a transaction. Each command must run once, and the replies must keep their order."""
import sys

import redis

client = redis.Redis("127.0.0.1", int(sys.argv[1]))
counts = [f"count:{i}" for i in range(30)]

for number, _ in enumerate(sys.stdin, 1):
    pipeline = client.pipeline()
    expected = []
    for i, key in enumerate(counts, 1):
        pipeline.incrby(key, i).hset(f"user:{i}", "seen", number).hget(f"user:{i}", "seen")
        expected += [number * i, int(number == 1), b"%d" % number]
    pipeline.mget(counts)
    expected.append([b"%d" % (number * i) for i in range(1, len(counts) + 1)])
    replies = pipeline.execute()
    assert replies == expected, (number, replies)
    print("ok", flush=True)
