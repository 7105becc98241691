"""Writes, reads and deletes many keys through django-redis, whose set_many is a multi-key transaction."""
import sys

from django.conf import settings
from django.core.cache import cache

settings.configure(CACHES={
    "default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": f"redis://127.0.0.1:{sys.argv[1]}/1"},
})

for round_number, line in enumerate(sys.stdin):
    if line.strip() == "clear":
        cache.clear()
        print(f"left: {len(cache.keys('*'))} pages", flush=True)
        continue
    pages = {f"page:{i}": (round_number, i) for i in range(30)}
    cache.set_many(pages)
    found = cache.get_many(list(pages))
    assert found == pages, (round_number, found)
    stale = list(pages)[:10]
    assert cache.delete_many(stale) == len(stale)
    assert not cache.get_many(stale)
    print("ok", flush=True)
