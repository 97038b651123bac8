"""python calls.py MODE PORT: makes the calls that ClientProcess asks for, by redis-py."""

import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from redis import Redis
from redis.cluster import LoadBalancingStrategy, RedisCluster

HOST = "127.0.0.1"
MOST_CALLERS = 16
OUTPUT = threading.Lock()


def connect(mode, port):
    if mode == "ONE_SERVER":
        return Redis(host=HOST, port=port, decode_responses=True)
    reads = LoadBalancingStrategy.ROUND_ROBIN if mode == "STANDBY_READS" else None
    return RedisCluster(host=HOST, port=port, decode_responses=True, load_balancing_strategy=reads)


def answer(client, line):
    call, method, *words = line.rstrip("\n").split("\t")
    try:
        value = getattr(client, method)(*words)
        outcome = "absent" if value is None else f"value\t{value}"
    except Exception as error:
        outcome = f"error\t{type(error).__name__}: {' '.join(str(error).split())}"
    with OUTPUT:
        print(f"{call}\t{outcome}", flush=True)


def main(mode, port):
    client = connect(mode, int(port))
    with ThreadPoolExecutor(MOST_CALLERS) as callers:
        for line in sys.stdin:
            callers.submit(answer, client, line)


main(*sys.argv[1:])
