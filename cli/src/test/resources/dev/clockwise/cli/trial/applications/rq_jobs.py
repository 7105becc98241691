"""An RQ queue. With the argument "work", it runs the worker of "rq worker"."""
import os
import sys

from redis import Redis
from rq import Queue, Worker

from serve_jobs import serve_jobs


def record(job):
    with open(os.environ["JOB_LOG"], "a") as log:
        log.write(f"{job}\n")
    return job


if __name__ == "__main__":
    queue = Queue(connection=Redis("127.0.0.1", int(os.environ["REDIS_PORT"])))
    if "work" in sys.argv:
        Worker([queue], connection=queue.connection).work()
    else:
        serve_jobs(lambda job: queue.enqueue("rq_jobs.record", job))
