"""Collections whose elements follow from their numbers, so that any size can be checked without a copy."""
import hashlib
import random

from harness import Failure

NUMBER_DIGITS = 10
NAME_BYTES = 16
COMMAND_BYTES = 256_000
LOOKUPS = 1_000


class Collection:
    """A key with the elements [0, count). An element is random bytes and then its number, so it neither compresses nor sorts by number."""

    def __init__(self, key, element_bytes):
        self.key = key
        self.element_bytes = element_bytes
        self.per_command = max(1, min(1_000, COMMAND_BYTES // element_bytes))
        self.count = 0

    def element(self, number, size=None):
        digits = b"%0*d" % (NUMBER_DIGITS, number)
        return hashlib.shake_128(digits).digest((size or self.element_bytes) - NUMBER_DIGITS) + digits

    def batches(self, first, end):
        return [range(start, min(end, start + self.per_command)) for start in range(first, end, self.per_command)]

    def grow(self, client, count):
        client.send_all(map(self.add_command, self.batches(self.count, count)), pipeline=4)
        self.count = count
        client.expect(count, self.LENGTH, self.key)

    def shrink(self, client, count):
        for numbers in reversed(self.batches(count, self.count)):
            self.remove(client, numbers)
        self.count = count
        client.expect(count, self.LENGTH, self.key)

    def check(self, client):
        """Looks up random elements, and then reads all."""
        client.expect(self.count, self.LENGTH, self.key)
        for number in random.Random(self.count).sample(range(self.count), min(self.count, LOOKUPS)):
            self.look_up(client, number)
        seen = bytearray(self.count)
        for number in self.read_all(client):
            seen[number] = 1
        if 0 in seen:
            raise Failure(f"{self.key} on port {client.port} lacks {seen.count(0)} elements, first number {seen.index(0)}")

    def number_of(self, element, size=None):
        digits = element[-NUMBER_DIGITS:]
        self.require(digits.isdigit() and int(digits) < self.count and element == self.element(int(digits), size), element)
        return int(digits)

    def require(self, is_right, element):
        if not is_right:
            raise Failure(f"{self.key} has a wrong or misplaced element, which ends with {element[-NAME_BYTES:]}")

    def scan(self, client, command):
        cursor = None
        while cursor != b"0":
            cursor, items = client(command, self.key, cursor or 0, "COUNT", self.per_command)
            yield items


class List(Collection):
    LENGTH = "LLEN"

    def add_command(self, numbers):
        return "RPUSH", self.key, *map(self.element, numbers)

    def remove(self, client, numbers):
        client.expect([self.element(number) for number in reversed(numbers)], "RPOP", self.key, len(numbers))

    def look_up(self, client, number):
        client.expect(self.element(number), "LINDEX", self.key, number)

    def read_all(self, client):
        for numbers in self.batches(0, self.count):
            client.expect(list(map(self.element, numbers)), "LRANGE", self.key, numbers[0], numbers[-1])
            yield from numbers


class Hash(Collection):
    """The element is the value of a field of 16 bytes."""
    LENGTH = "HLEN"

    def field(self, number):
        return self.element(number, NAME_BYTES)

    def add_command(self, numbers):
        return "HSET", self.key, *(word for number in numbers for word in (self.field(number), self.element(number)))

    def remove(self, client, numbers):
        client.expect(len(numbers), "HDEL", self.key, *map(self.field, numbers))

    def look_up(self, client, number):
        client.expect(self.element(number), "HGET", self.key, self.field(number))

    def read_all(self, client):
        for items in self.scan(client, "HSCAN"):
            for field, value in zip(items[::2], items[1::2]):
                number = self.number_of(value)
                self.require(field == self.field(number), field)
                yield number


class Set(Collection):
    LENGTH = "SCARD"

    def add_command(self, numbers):
        return "SADD", self.key, *map(self.element, numbers)

    def remove(self, client, numbers):
        client.expect(len(numbers), "SREM", self.key, *map(self.element, numbers))

    def look_up(self, client, number):
        client.expect(1, "SISMEMBER", self.key, self.element(number))

    def read_all(self, client):
        for members in self.scan(client, "SSCAN"):
            yield from map(self.number_of, members)


class SortedSet(Collection):
    LENGTH = "ZCARD"

    @staticmethod
    def score(number):
        """Distinct and scattered, because the factor is odd."""
        return number * 2_654_435_761 % 2**32

    def add_command(self, numbers):
        return "ZADD", self.key, *(word for number in numbers for word in (self.score(number), self.element(number)))

    def remove(self, client, numbers):
        client.expect(len(numbers), "ZREM", self.key, *map(self.element, numbers))

    def look_up(self, client, number):
        client.expect(b"%d" % self.score(number), "ZSCORE", self.key, self.element(number))

    def read_all(self, client):
        last_score = -1
        for ranks in self.batches(0, self.count):
            items = client("ZRANGE", self.key, ranks[0], ranks[-1], "WITHSCORES")
            for member, score in zip(items[::2], items[1::2]):
                number = self.number_of(member)
                self.require(last_score < float(score) == self.score(number), member)
                last_score = float(score)
                yield number
            if items:
                client.expect(ranks[0], "ZRANK", self.key, items[0])


TYPES = {"list": List, "hash": Hash, "set": Set, "zset": SortedSet}
