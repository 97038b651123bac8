"""Carries IPv4 packets between TUN devices after a delay, because many kernels lack netem.

Usage: delay-packets.py DEVICES DELAY_MS JITTER_MS

A packet for the address x.x.x.N leaves through the device wanN. Packets between two devices keep
their order. It prints a line once the devices exist, and exits when its input is closed.
"""
import fcntl
import heapq
import itertools
import os
import random
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
LAST_BYTE_OF_DESTINATION = 19


def create(number):
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", f"wan{number}".encode(), IFF_TUN | IFF_NO_PI))
    return device


def main():
    count, delay_ms, jitter_ms = map(int, sys.argv[1:])
    devices = {number: create(number) for number in range(1, count + 1)}
    print("ready", flush=True)
    queue, last_due, order = [], {}, itertools.count()
    while True:
        wait = max(0, queue[0][0] - time.monotonic()) if queue else None
        for source in select.select([0, *devices.values()], [], [], wait)[0]:
            if source == 0:
                return
            packet = os.read(source, 1 << 16)
            target = devices.get(packet[LAST_BYTE_OF_DESTINATION]) if packet[0] >> 4 == 4 else None
            if target:
                due = time.monotonic() + (delay_ms + random.uniform(-jitter_ms, jitter_ms)) / 1000
                due = last_due[source, target] = max(due, last_due.get((source, target), 0))
                heapq.heappush(queue, (due, next(order), target, packet))
        while queue and queue[0][0] <= time.monotonic():
            os.write(*heapq.heappop(queue)[2:])


main()
