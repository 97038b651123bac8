"""The other end of ClientProcess: a call is a line, and so is its outcome."""

import sys
import threading

OUTPUT = threading.Lock()


def answer(target, line):
    call, method, *words = line.rstrip("\n").split("\t")
    try:
        value = getattr(target, method)(*words)
        outcome = "absent" if value is None else f"value\t{value}"
    except Exception as error:
        outcome = f"error\t{type(error).__name__}: {' '.join(str(error).split())}"
    with OUTPUT:
        print(f"{call}\t{outcome}", file=sys.__stdout__, flush=True)
