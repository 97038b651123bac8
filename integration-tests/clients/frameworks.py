"""python frameworks.py FRAMEWORK PORT: a Framework of FrameworksIT."""

import sys
from contextlib import ExitStack

from redis import Redis

from answers import answer

HOST = "127.0.0.1"
PATIENCE_S = 60


def echo(text):
    return text


class CeleryTasks:
    """Broker and result backend, with a worker that runs all the time."""

    def __init__(self, port):
        from celery import Celery
        from celery.contrib.testing.worker import start_worker

        url = f"redis://{HOST}:{port}/0"
        self.app = Celery("tasks", broker=url, backend=url)
        one_shard = {"global_keyprefix": "{b}"}
        self.app.conf.broker_transport_options = one_shard
        self.app.conf.result_backend_transport_options = one_shard
        self.echo = self.app.task(echo)
        self.running = ExitStack()
        self.running.enter_context(start_worker(self.app, perform_ping_check=False))

    def leave(self, text):
        return self.echo.delay(text).id

    def fetch(self, task):
        return self.app.AsyncResult(task).get(timeout=PATIENCE_S, disable_sync_subtasks=False)


class RqJobs:
    """The job waits in its queue until it is asked for."""

    def __init__(self, port):
        from rq import Queue

        self.queue = Queue(connection=Redis(HOST, port))

    def leave(self, text):
        return self.queue.enqueue("html.escape", text).id

    def fetch(self, job):
        from rq import SimpleWorker

        worker = SimpleWorker([self.queue], connection=self.queue.connection)
        worker.work(burst=True, logging_level="ERROR")
        return self.queue.fetch_job(job).return_value()


class RedisPyLock:
    """Only who has the token extends and releases it."""

    def __init__(self, port):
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
        return self.redis.lock("{b}redis-py:" + text, timeout=600)


def main(name, port):
    framework = {"celery": CeleryTasks, "rq": RqJobs, "lock": RedisPyLock}[name](int(port))
    for line in sys.stdin:
        answer(framework, line)


main(*sys.argv[1:])
