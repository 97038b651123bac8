"""python frameworks.py FRAMEWORK PORT OTHER_PORT: a Framework of FrameworksIT."""

import sys
import time
from contextlib import ExitStack

from redis import Redis

from answers import answer

HOST = "127.0.0.1"
PATIENCE_S = 60


def echo(text):
    return text


class CeleryTasks:
    """Broker and result backend, with a worker that runs all the time."""

    def __init__(self, port, other_port):
        from celery import Celery
        from celery.contrib.testing.worker import start_worker

        urls = [f"redis://{HOST}:{each}/0" for each in (other_port, port)]
        worker, self.app = (Celery("tasks", broker=url, backend=url) for url in urls)
        worker.task(echo)
        self.echo = self.app.task(echo)
        self.running = ExitStack()
        self.running.enter_context(start_worker(worker, perform_ping_check=False))

    def leave(self, text):
        return self.echo.delay(text).id

    def fetch(self, task):
        return self.app.AsyncResult(task).get(timeout=PATIENCE_S, disable_sync_subtasks=False)


class RqJobs:
    """The job waits in its queue until it is asked for."""

    def __init__(self, port, other_port):
        from rq import Queue

        self.queue = Queue(connection=Redis(HOST, port))
        self.other = Redis(HOST, other_port)

    def leave(self, text):
        return self.queue.enqueue("html.escape", text).id

    def fetch(self, job):
        from rq import SimpleWorker

        worker = SimpleWorker([self.queue.name], connection=self.other)
        worker.work(burst=True, logging_level="ERROR")
        return self.queue.fetch_job(job).return_value()


class RedisPyLock:
    """Only who has the token extends and releases it."""

    def __init__(self, port, _):
        self.redis = Redis(HOST, port)
        self.locks = {}

    def leave(self, text):
        self.locks[text] = self.lock(text)
        assert self.locks[text].acquire(blocking=False), "the lock is taken"
        return text

    def fetch(self, text):
        assert not self.lock(text).acquire(blocking=False), "the lock was lost"
        self.locks[text].extend(1)
        self.locks[text].release()
        assert self.lock(text).acquire(blocking=False), "the lock was not released"
        return text

    def lock(self, text):
        return self.redis.lock("redis-py:" + text, timeout=600)


def numbered(text):
    """Enough keys to reach every shard."""
    return [f"{text}:{number}" for number in range(12)]


class RedisPyPipelines:
    """pipeline() is MULTI and EXEC by default, and transaction() adds WATCH."""

    def __init__(self, port, other_port):
        self.redis, self.other = Redis(HOST, port), Redis(HOST, other_port)

    def leave(self, text):
        pipeline = self.redis.pipeline()
        for key in numbered("pipeline:" + text):
            pipeline.set(key, text).expire(key, 600)
        assert all(pipeline.execute())
        return "pipeline:" + text

    def fetch(self, name):
        keys, tries = numbered(name), []

        def take(pipeline):
            tries.append(pipeline.mget(keys))
            if len(tries) == 1:
                self.redis.expire(keys[-1], 700)
            pipeline.multi()
            pipeline.delete(*keys)

        assert self.other.transaction(take, *keys) == [len(keys)]
        assert len(tries) > 1, "WATCH missed a change"
        (text,) = set(tries[-1])
        return text.decode()


class DjangoCache:
    """On database 1, as the documentation of django-redis configures it."""

    def __init__(self, *ports):
        from django.conf import settings
        from django.core.cache import caches

        backend = "django_redis.cache.RedisCache"
        settings.configure(CACHES={f"{index}": {"BACKEND": backend, "LOCATION": f"redis://{HOST}:{port}/1"}
                                   for index, port in enumerate(ports)})
        self.cache, self.other = caches["0"], caches["1"]

    def leave(self, text):
        self.cache.set_many(dict.fromkeys(numbered(text), text))
        self.cache.set(text + ":count", 1)
        return text

    def fetch(self, name):
        found = self.other.get_many(numbered(name))
        assert len(found) == len(numbered(name))
        assert self.other.incr(name + ":count") == 2
        self.other.delete_pattern(name + ":*")
        assert self.cache.keys(name + ":*") == []
        (text,) = set(found.values())
        return text


class ExpiryEvents:
    """One subscription, made at the start, hears of keys that expire on every shard."""

    def __init__(self, port, other_port):
        self.other = Redis(HOST, other_port)
        self.other.config_set("notify-keyspace-events", "Ex")
        self.events = self.other.pubsub(ignore_subscribe_messages=True)
        self.events.subscribe("__keyevent@2__:expired")
        self.keys = Redis(HOST, port, db=2)

    def leave(self, text):
        self.keys.mset(dict.fromkeys(numbered(text), 1))
        return text

    def fetch(self, text):
        awaited = {key.encode() for key in numbered(text)}
        assert all(self.keys.pexpire(key, 20) for key in awaited)
        deadline = time.monotonic() + PATIENCE_S
        while awaited and time.monotonic() < deadline:
            if message := self.events.get_message(timeout=1):
                awaited.remove(message["data"])
        assert not awaited, f"no event for {awaited}"
        return text


FRAMEWORKS = {"celery": CeleryTasks, "rq": RqJobs, "lock": RedisPyLock, "pipelines": RedisPyPipelines,
              "django": DjangoCache, "expiry": ExpiryEvents}


def main(name, *ports):
    framework = FRAMEWORKS[name](*map(int, ports))
    for line in sys.stdin:
        answer(framework, line)


main(*sys.argv[1:])
