"""An RQ queue. With the argument "work", it runs the worker of "rq worker"."""
import os
import sys

from redis import Redis
from rq import Queue, Worker


def record(job):
    with open(os.environ["JOB_LOG"], "a") as log:
        log.write(f"{job}\n")
    return job


if __name__ == "__main__":
    queue = Queue(connection=Redis("127.0.0.1", int(os.environ["REDIS_PORT"])))
    if "work" in sys.argv:
        Worker([queue], connection=queue.connection).work()
    else:
        for line in sys.stdin:
            queue.enqueue("rq_jobs.record", line.split()[1])
            print("ok null", flush=True)
