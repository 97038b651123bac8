"""python calls.py MODE PORT [PASSWORD]: makes the calls that ClientProcess asks for, by redis-py."""

import sys
from concurrent.futures import ThreadPoolExecutor

from redis import Redis
from redis.cluster import LoadBalancingStrategy, RedisCluster

from answers import answer

HOST = "127.0.0.1"
MOST_CALLERS = 16


def connect(mode, port, password):
    options = {"host": HOST, "port": port, "password": password, "decode_responses": True}
    if mode == "ONE_SERVER":
        return Redis(**options)
    reads = LoadBalancingStrategy.ROUND_ROBIN if mode == "STANDBY_READS" else None
    return RedisCluster(**options, load_balancing_strategy=reads)


def main(mode, port, password=None):
    client = connect(mode, int(port), password)
    with ThreadPoolExecutor(MOST_CALLERS) as callers:
        for line in sys.stdin:
            callers.submit(answer, client, line)


main(*sys.argv[1:])
