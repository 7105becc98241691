"""Django's cache in database 1, through django-redis."""
import json
import os
import sys

from django.conf import settings
from django.core.cache import cache

url = f"redis://127.0.0.1:{os.environ['REDIS_PORT']}/1"
settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url}})

for line in sys.stdin:
    result = None
    match line.split():
        case ["set", value, *ids]:
            cache.set_many({f"page:{i}": value for i in ids}, 3600)
            assert not cache.add(f"page:{ids[0]}", "already cached")
        case ["get", *ids]:
            found = cache.get_many([f"page:{i}" for i in ids])
            result = [found.get(f"page:{i}") for i in ids]
        case ["delete", *ids]:
            cache.delete_many([f"page:{i}" for i in ids])
    print("ok", json.dumps(result), flush=True)
