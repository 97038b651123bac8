"""A RESP2 connection, for filling servers and checking their data. Timed loads use kv bench."""
import itertools
import socket

from harness import Failure

TIMEOUT_SECONDS = 600


def encode(command):
    arguments = [argument if isinstance(argument, bytes) else str(argument).encode() for argument in command]
    return b"*%d\r\n" % len(arguments) + b"".join(b"$%d\r\n%s\r\n" % (len(argument), argument) for argument in arguments)


class Client:
    """Replies are bytes, integers, lists or None. An error reply raises a Failure."""

    def __init__(self, port):
        self.port = port
        self.connection = socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS)
        self.replies = self.connection.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.replies.close()
        self.connection.close()

    def __call__(self, *command):
        self.connection.sendall(encode(command))
        return self.read()

    def expect(self, expected, *command):
        if (reply := self(*command)) != expected:
            raise Failure(f"{command!r:.200} on port {self.port} answered {reply!r:.200} instead of {expected!r:.200}")

    def send_all(self, commands, pipeline=100):
        """For commands whose replies are short."""
        commands = iter(commands)
        while batch := list(itertools.islice(commands, pipeline)):
            self.connection.sendall(b"".join(map(encode, batch)))
            for _ in batch:
                self.read()

    def read(self):
        line = self.replies.readline()
        kind, text = line[:1], line[1:-2]
        if kind == b"$":
            return None if text == b"-1" else self.replies.read(int(text) + 2)[:-2]
        if kind == b"*":
            return None if text == b"-1" else [self.read() for _ in range(int(text))]
        if kind == b":":
            return int(text)
        if kind == b"+":
            return text
        raise Failure(f"the server on port {self.port} " + (f"answered {text.decode(errors='replace')}" if line else "closed the connection"))
