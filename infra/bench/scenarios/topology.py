"""Changes the topology of a store of real processes under load, and prints what its users notice.

Each phase runs beside `ostore verify`, which checks every answer and measures latency. `policies` takes a keyspace through asynchronous
datacenters and a witness, and kills each of its two datacenters. `moves` fills the store, then adds a datacenter, changes its weight and
drains it. The exit code is 1 where a history is wrong.
"""
import argparse
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import subprocess
import sys
import time
import urllib.request

import servers

VALUE_BYTES = 50_000
BUCKETS = 64

until = functools.partial(servers.until, seconds=600, pause=0.2)


class Store(servers.Store):
    def __init__(self, programs: pathlib.Path, options: argparse.Namespace) -> None:
        self.options, self.ostore = options, programs / "cli/ostore"
        super().__init__("dc", programs / "silo/OrleansStore.Silo", options.first_port, options.setting)

    def url(self, number: int) -> str:
        return f"http://127.0.0.1:{self.port + number}"

    def call(self, method, path, body=None, through=1):
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        with urllib.request.urlopen(urllib.request.Request(self.url(through) + path, data, method=method), timeout=30) as answer:
            return json.load(answer) if "json" in answer.headers.get_content_type() else True

    def start_fourth(self, join: str) -> None:
        self.processes += servers.Store("dc", self.commands[0][0], self.port, ["--join", join, *self.options.setting], datacenters=4, first=4).processes

    def kill(self, number: int) -> None:
        self.processes[number - 1].kill()
        self.processes[number - 1].wait()

    def settle(self):
        for number in range(1, len(self.processes) + 1):
            until(f"dc{number}", lambda: self.call("GET", "/health/ready", through=number))
        until("the buckets", lambda: self.call("GET", "/v1/topology")["done"])

    def verify(self, keyspace, through):
        return subprocess.run(
            [self.ostore, "verify", "--endpoints", ",".join(map(self.url, through)), "--keyspace", keyspace, "--clients", "12",
             "--rate", str(self.options.rate), "--duration", f"{self.options.seconds}s", "--output", "json"], capture_output=True, text=True)

    def phase(self, name, change=lambda: None, keyspace="default", through=(1, 2, 3)):
        """Verifies, round after round, until the change is done, and prints the worst round, and the p99 of each."""
        def timed():
            time.sleep(3)  # The clients of the first round are at work by then.
            began = time.monotonic()
            return change(), time.monotonic() - began

        with concurrent.futures.ThreadPoolExecutor() as pool:
            changing, rounds = pool.submit(timed), []
            while not changing.done():
                run = self.verify(keyspace, through)
                if run.returncode != 0:
                    sys.exit(f"topology.py: {name}: {run.stdout}{run.stderr}")
                rounds.append(json.loads(run.stdout))
        copies, seconds = changing.result()
        p50, p99 = (max(each["latencyMs"]["put"][figure] for each in rounds) for figure in ("p50", "p99"))
        longest = max(kind["max"] for each in rounds for kind in each["latencyMs"].values())
        moved = f", {copies * self.options.megabytes / BUCKETS:.0f} MB moved" if copies else ""
        each_p99 = " ".join(f"{each['latencyMs']['put']['p99']:.0f}" for each in rounds)
        print(f"{name:<28} {seconds:4.0f} s: put p50 {p50:.1f} ms, p99 {p99:.1f} ms ({each_p99}), longest request {longest:.0f} ms{moved}", flush=True)


def policies(store):
    def put(**policy):
        store.call("PUT", "/v1/keyspaces/orders", policy)
        store.settle()

    put(buckets=16)
    store.phase("warming up", keyspace="orders")
    store.phase("to asynchronous", lambda: put(synchronous=["dc1"], asynchronous=["dc2", "dc3"]), "orders")
    store.phase("back to synchronous", lambda: put(synchronous=None, asynchronous=None), "orders")
    store.phase("to a witness", lambda: put(synchronous=["dc1", "dc2"], witness="dc3"), "orders")
    for dead in 1, 2:
        store.phase(f"kill -9 of dc{dead}", lambda: store.kill(dead), "orders", through=(3 - dead, 3))
        store.processes[dead - 1] = store.start(dead - 1)
        store.settle()
    store.phase("witness to a full copy", lambda: put(synchronous=None, witness=None), "orders")


def moves(store):
    def change(what):
        answer = store.call("POST", f"/v1/datacenters/dc4/{what}")
        if "join" in answer:
            store.start_fourth(answer["join"])
        store.settle()
        return answer["copies"]

    def rest():
        # The worst of many rounds is worse than a single one, also where nothing moves.
        time.sleep(store.options.rest)

    value = os.urandom(VALUE_BYTES)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda i: until("a put", lambda: store.call("PUT", f"/v1/kv/ballast-{i}", value)), range(store.options.megabytes * 10**6 // VALUE_BYTES)))
    store.phase("warming up")
    store.phase("nothing moves", rest)
    store.phase("dc4 is added", lambda: change(f"add?address=127.0.0.1:{store.port + 24}"))
    store.phase("dc4 gets weight 3", lambda: change("set?weight=3"))
    store.phase("dc4 is drained", lambda: change("drain"))
    store.phase("nothing moves", rest)
    kept = sum(file.stat().st_size for file in pathlib.Path("data-dc", "dc4").rglob("*") if file.is_file() and file.name != "BALLAST")
    print(f"dc4 keeps {kept / 1e6:.0f} MB on its disk")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=["policies", "moves"])
    parser.add_argument("--megabytes", type=int, default=1000, help="moves: the size of the records; each datacenter needs about three times as much memory")
    parser.add_argument("--seconds", type=int, default=10, help="the length of a round of verification")
    parser.add_argument("--rest", type=int, default=30, help="moves: for how many seconds latency is measured while nothing moves, before and after")
    parser.add_argument("--rate", type=int, default=300, help="operations a second")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--copy-rate=5M")
    parser.add_argument("--first-port", type=int, default=15700)
    options = parser.parse_args()
    with servers.workspace() as programs, contextlib.closing(Store(programs, options)) as store:
        store.settle()
        {"policies": policies, "moves": moves}[options.what](store)
