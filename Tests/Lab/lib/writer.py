"""Puts numbered keys through the given members in turn, ten a second, and prints each number that etcd has acknowledged."""

import http.client
import itertools
import sys
import time

from etcd import Etcd

links = {}
for number, member in enumerate(itertools.cycle(map(int, sys.argv[1:])), 1):
    try:
        if member not in links:
            links[member] = Etcd(member, timeout=3)
        links[member].put({f"/lab/written/{number}": str(number).encode()})
        print(number, flush=True)
    except (OSError, http.client.HTTPException):
        links.pop(member, None)
    time.sleep(0.1)
