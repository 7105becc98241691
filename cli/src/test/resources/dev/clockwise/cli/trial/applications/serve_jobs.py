import json
import sys


def serve_jobs(enqueue):
    """Answers each "enqueue ID" on standard input with null, or with the error of the given function."""
    for line in sys.stdin:
        failure = None
        try:
            enqueue(int(line.split()[1]))
        except Exception as error:
            failure = repr(error)
        print("ok", json.dumps(failure), flush=True)
