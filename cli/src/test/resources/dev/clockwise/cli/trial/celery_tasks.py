"""Runs a Celery worker and client, with Redis as broker and result backend. Each task must finish once, even if requeued."""
import collections
import os
import sys
import traceback

from celery import Celery, chord
from celery.contrib.testing.worker import start_worker
from celery.exceptions import Reject

url = f"redis://127.0.0.1:{sys.argv[1]}/0"
app = Celery("trial", broker=url, backend=url)
app.conf.broker_transport_options = {"global_keyprefix": "celery:", "unacked_key": "celery:unacked"}
run_counts = collections.Counter()
rejected = set()


@app.task(acks_late=True)
def double(value):
    if value % 6 == 0 and value not in rejected:
        rejected.add(value)
        raise Reject(requeue=True)
    run_counts[value] += 1
    return 2 * value


@app.task
def total(values):
    return sum(values)


with start_worker(app, perform_ping_check=False):
    try:
        for round_number, _ in enumerate(sys.stdin):
            values = range(6 * round_number, 6 * round_number + 6)
            results = [double.delay(value) for value in values[:3]]
            assert [result.get(timeout=60) for result in results] == [2 * value for value in values[:3]]
            assert chord(double.s(value) for value in values[3:])(total.s()).get(timeout=60) == 2 * sum(values[3:])
            assert len(run_counts) == values.stop and set(run_counts.values()) == {1}, run_counts
            print("ok", file=sys.__stdout__, flush=True)
    except Exception:
        traceback.print_exc(file=sys.__stderr__)
        os._exit(1)  # the worker's thread may hang
