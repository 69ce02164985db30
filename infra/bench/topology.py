#!/usr/bin/env python3
"""Changes the topology of a store of real processes under load, and prints what its users notice.

Each phase runs beside `ostore verify`, which checks every answer and measures latency. `policies` takes a keyspace through asynchronous
datacenters and a witness, and kills each of its two datacenters. `moves` fills the store, then adds a datacenter, changes its weight and
drains it. Build first: dotnet build. The exit code is 1 where a history is wrong.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
VALUE_BYTES = 50_000
BUCKETS = 64


def url(number):
    return f"http://127.0.0.1:{15710 + number}"


def peer(number):
    return f"127.0.0.1:{15720 + number}"


def call(method, path, body=None, through=1):
    data = json.dumps(body).encode() if isinstance(body, dict) else body
    with urllib.request.urlopen(urllib.request.Request(url(through) + path, data, method=method), timeout=30) as answer:
        return json.load(answer) if "json" in answer.headers.get_content_type() else True


def until(what, condition, seconds=600):
    failure, end = None, time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if condition():
                return
        except OSError as error:
            failure = error
        time.sleep(0.2)
    sys.exit(f"topology.py: waited {seconds} s for {what}: {failure}")


class Store:
    def __init__(self, folder, options):
        self.folder, self.options, self.processes = folder, options, {}

    def start(self, number, *more):
        peers = ",".join(f"dc{each}={peer(each)}" for each in range(1, max(3, number) + 1))
        with open(f"{self.folder}/dc{number}.log", "a") as log:
            self.processes[number] = subprocess.Popen(
                [self.options.silo, "--datacenter", f"dc{number}", "--http", url(number)[len("http://"):], "--peer", peer(number), "--peers", peers,
                 "--data", self.folder, *more, *self.options.setting], stdout=log, stderr=log)

    def kill(self, number):
        process = self.processes.pop(number)
        process.kill()
        process.wait()

    def settle(self):
        for number in self.processes:
            until(f"dc{number}", lambda: call("GET", "/health/ready", through=number))
        until("the buckets", lambda: call("GET", "/v1/topology")["done"])

    def verify(self, keyspace, through):
        return subprocess.run(
            [self.options.ostore, "verify", "--endpoints", ",".join(map(url, through)), "--keyspace", keyspace, "--clients", "12",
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
        call("PUT", "/v1/keyspaces/orders", policy)
        store.settle()

    put(buckets=16)
    store.phase("warming up", keyspace="orders")
    store.phase("to asynchronous", lambda: put(synchronous=["dc1"], asynchronous=["dc2", "dc3"]), "orders")
    store.phase("back to synchronous", lambda: put(synchronous=None, asynchronous=None), "orders")
    store.phase("to a witness", lambda: put(synchronous=["dc1", "dc2"], witness="dc3"), "orders")
    for dead in 1, 2:
        store.phase(f"kill -9 of dc{dead}", lambda: store.kill(dead), "orders", through=(3 - dead, 3))
        store.start(dead)
        store.settle()
    store.phase("witness to a full copy", lambda: put(synchronous=None, witness=None), "orders")


def moves(store):
    def change(what):
        answer = call("POST", f"/v1/datacenters/dc4/{what}")
        if "join" in answer:
            store.start(4, "--join", answer["join"])
        store.settle()
        return answer["copies"]

    def rest():
        # The worst of many rounds is worse than a single one, also where nothing moves.
        time.sleep(store.options.rest)

    value = os.urandom(VALUE_BYTES)
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda i: until("a put", lambda: call("PUT", f"/v1/kv/ballast-{i}", value)), range(store.options.megabytes * 10**6 // VALUE_BYTES)))
    store.phase("warming up")
    store.phase("nothing moves", rest)
    store.phase("dc4 is added", lambda: change(f"add?address={peer(4)}"))
    store.phase("dc4 gets weight 3", lambda: change("set?weight=3"))
    store.phase("dc4 is drained", lambda: change("drain"))
    store.phase("nothing moves", rest)
    kept = sum(file.stat().st_size for file in pathlib.Path(store.folder, "dc4").rglob("*") if file.is_file())
    print(f"dc4 keeps {kept / 1e6:.0f} MB on its disk")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=["policies", "moves"])
    parser.add_argument("--megabytes", type=int, default=1000, help="moves: the size of the records; each datacenter needs about three times as much memory")
    parser.add_argument("--seconds", type=int, default=10, help="the length of a round of verification")
    parser.add_argument("--rest", type=int, default=30, help="moves: for how many seconds latency is measured while nothing moves, before and after")
    parser.add_argument("--rate", type=int, default=300, help="operations a second")
    parser.add_argument("--setting", action="append", default=[], help="passed on to every silo, as --setting=--copy-rate=5M")
    parser.add_argument("--silo", default=ROOT / "silo/bin/Debug/net10.0/OrleansStore.Silo")
    parser.add_argument("--ostore", default=ROOT / "client/OrleansStore.Cli/bin/Debug/net10.0/ostore")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        store = Store(folder, options)
        try:
            for number in 1, 2, 3:
                store.start(number)
            store.settle()
            {"policies": policies, "moves": moves}[options.what](store)
        finally:
            for number in list(store.processes):
                store.kill(number)


if __name__ == "__main__":
    main()
