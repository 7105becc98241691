"""Celery with Redis as broker and result backend. With the argument "work", it runs "celery worker".

The producer sends chords too, and awaits each result, unless it has the argument "plain".
"""
import os
import sys

from celery import Celery, chord

from serve_jobs import serve_jobs

url = f"redis://127.0.0.1:{os.environ['REDIS_PORT']}/0"
app = Celery("shop", broker=url, backend=url)


@app.task
def record(job):
    with open(os.environ["JOB_LOG"], "a") as log:
        log.write(f"{job}\n")
    return job


@app.task
def total(values):
    return sum(values)


if "work" in sys.argv:
    app.worker_main(["worker", "--concurrency=2"])
elif "plain" in sys.argv:
    serve_jobs(record.delay)
else:
    previous = None
    for line in sys.stdin:
        job = int(line.split()[1])
        assert previous is None or previous.get(timeout=120) == job - 1
        previous = chord([record.s(job), total.s([])])(total.s()) if job % 2 else record.delay(job)
        print("ok null", flush=True)
