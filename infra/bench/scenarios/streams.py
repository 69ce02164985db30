"""Measures Orleans streams in one silo. The store has three datacenters, each a process, and dc1 leads all buckets.

rate     1,000 producers each await one event after another on a stream with one subscriber grain. The time ends with the last delivery.
         The store and Orleans' memory streams take turns, both with 8 queues and a pull period of 10 ms.
         Producers pause while 10,000 events are undelivered.
latency  One producer pauses for 20 ms between events. The time runs from the call of OnNextAsync to the subscriber.
idle     The HTTP requests that the store counts while the provider has no events.
"""
import argparse, contextlib, pathlib, statistics, subprocess, sys, tempfile, time, urllib.request

from delays import delayed
from servers import Store, publish

PROXY_OFFSET = 20


@contextlib.contextmanager
def store(programs, name, port, proxy_offset=0):
    with contextlib.closing(Store(name, programs / "silo/OrleansStore.Silo", port, ["--primary", "dc1"], proxy_offset=proxy_offset)) as servers:
        servers.wait_until_ready()
        yield servers


@contextlib.contextmanager
def application(programs, address, port):
    """Yields a function that returns the rate, the p50 and the p99 of one load."""
    command = [programs / "application/OrleansStore.Orleans.TestSilo", f"Benchmark={address}", f"Orleans:Endpoints:SiloPort={port}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def measure(provider, streams, seconds, pause_ms=0):
            print(provider, streams, seconds, pause_ms, file=process.stdin, flush=True)
            return [float(figure) for figure in process.stdout.readline().split()] or sys.exit("The application has failed.")

        try:
            yield measure
        finally:
            process.kill()


def count_requests(servers):
    lines = (line for address in servers.addresses for line in urllib.request.urlopen(f"{address}/metrics"))
    return sum(float(line.split()[-1]) for line in lines if line.startswith(b"orleansstore_http_requests_total") and b"metrics" not in line)


def print_latency(place, measure, seconds):
    measure("store", 1, seconds // 2, 20)
    _, p50, p99 = measure("store", 1, seconds, 20)
    print(f"latency {place}: p50 {p50} ms, p99 {p99} ms", flush=True)


def measure_nearby(programs, options):
    with store(programs, "near", options.port) as servers, application(programs, servers.address, options.port + 31) as measure:
        rounds = [[measure(side, 1000, options.seconds)[0] for side in ("store", "memory")] for _ in range(options.rounds + 1)][1:]
        ours, memory = map(statistics.median, zip(*rounds))
        print(f"rate: store {ours:.0f}/s, memory {memory:.0f}/s, ratio {ours / memory:.2f}; rounds after the warm-up: {rounds}", flush=True)
        print_latency("on one machine", measure, options.seconds)
        before = count_requests(servers)
        time.sleep(2 * options.seconds)
        print(f"idle: {count_requests(servers) - before:.0f} requests in {2 * options.seconds} s, after {before:.0f} under load", flush=True)


def measure_distant(programs, options):
    with delayed([options.port + 21 + i for i in range(3)], PROXY_OFFSET, 0.08), store(programs, "far", options.port, PROXY_OFFSET) as servers:
        for index, place in enumerate(("leader", "follower")):
            with application(programs, servers.addresses[index], options.port + 32 + index) as measure:
                print_latency(f"at 80 ms, beside the {place}", measure, options.seconds)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=int, default=10, choices=range(2, 601), metavar="2..600", help="the length of each measurement; default 10")
    parser.add_argument("--rounds", type=int, default=3, choices=range(1, 101), metavar="1..100", help="default 3")
    parser.add_argument("--port", type=int, default=16700, help="the 43 ports after this one are used; default 16700")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        programs = publish(pathlib.Path(folder), application="tests/OrleansStore.Orleans.TestSilo")
        measure_nearby(programs, options)
        measure_distant(programs, options)
