"""A cache in database 1, through redis-py, whose default pipeline is a transaction."""
import json
import os
import sys

import redis

client = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), db=1, decode_responses=True)

for line in sys.stdin:
    result = None
    match line.split():
        case ["set", value, *ids]:
            pipeline = client.pipeline()
            for i in ids:
                pipeline.setex(f"page:{i}", 3600, value)
            assert all(pipeline.execute())
        case ["get", *ids]:
            result = client.mget([f"page:{i}" for i in ids])
        case ["delete", *ids]:
            client.delete(*[f"page:{i}" for i in ids])
    print("ok", json.dumps(result), flush=True)
