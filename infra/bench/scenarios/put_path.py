"""Shows where the time of a put goes: its latency hop by hop, and the processor time of all servers by component.

  infra/bench/run.py put-path '/out/OrleansStore.Silo [FLAGS]'

The store has three processes on the Orleans engine. The latencies are medians of the header Server-Timing, for one caller alone and for one caller beside
the 64 of wrk. The processor time comes from perf, which needs the right to sample the kernel. Needs wrk and perf.
"""
import argparse, collections, contextlib, http.client, re, statistics, subprocess, tempfile, time

from scenarios.builds import measure, start, write_loads
from servers import run

# A sample belongs to the first component that matches its innermost frame, or else the next frame outwards.
# If no frame matches, the name of its thread decides.
COMPONENTS = {
    "compiler": r"libclrjit|NET Tiered",
    "background garbage collection": r"NET BGC",
    "decoding and applying entries": r"OrleansStore\.Buckets\.(StateMachine|Commands|Identity|Map|History)",
    "Raft and the replica": r"OrleansStore\.(Consensus|Buckets)\.",
    "encoding and decoding payloads": r"OrleansStore\.Service\.(Wire|Replicas\.Messaging)",
    "mailboxes, rounds and calls": r"OrleansStore\.Service\.Replicas",
    "log, including fsync": r"OrleansStore\.Storage|^log of",
    "pipeline and router": r"OrleansStore\.Service",
    "links": r"OrleansStore\.(Datacenters|Grains)",
    "HTTP": r"OrleansStore\.Http|Microsoft\.AspNetCore",
    "sockets, including the kernel's TCP": r"System\.Net\.Sockets|NET Sockets",
    "Orleans messaging": r"\[Orleans\.",
    "thread pool, including context switches": r"ThreadPool|NET TP",
}


def explain_puts(store, count):
    """Returns the median milliseconds of each hop of the puts that dc1 forwards to another datacenter."""
    hops = collections.defaultdict(list)
    with contextlib.closing(http.client.HTTPConnection(store.address.removeprefix("http://"))) as connection:
        for number in range(count):
            began = time.perf_counter()
            connection.request("PUT", f"/v1/kv/key-{number:08d}", b"v" * 256, {"OrleansStore-Explain": "1"})
            response = connection.getresponse()
            response.read()
            took = {"whole": (time.perf_counter() - began) * 1000}
            if response.status not in (200, 201):
                raise SystemExit(f"A put failed with status {response.status}.")
            for name, duration in re.findall(r"(\w+);dur=([\d.]+)", response.headers["Server-Timing"]):
                took[name] = min(float(duration), took.get(name, float("inf")))
            if {"forward", "replica", "replicate", "sync", "apply"} <= took.keys():
                for hop, duration in split(took).items():
                    hops[hop].append(duration)
    return {hop: statistics.median(durations) for hop, durations in hops.items()}


def split(took):
    return {
        "caller to server and back, with the caller's own work": took["whole"] - took["server"],
        "HTTP front, pipeline and router": took["server"] - took["forward"],
        "to the leader's datacenter and back": took["forward"] - took["replica"],
        "waiting for a turn": took["queue"],
        "proposing": took["propose"],
        "committing": took["commit"],
        "within that, the leader's sync": took["sync"],
        "within that, the faster follower's round trip and sync": took["replicate"],
        "applying": took["apply"],
        "the whole put": took["whole"],
    }


def profile(store, seconds):
    """Returns the share of the samples that each component has, and the microseconds of processor time per put."""
    processes = ",".join(str(process.pid) for process in store.processes)
    with subprocess.Popen(["perf", "record", "-q", "-F", "1000", "-g", "-o", "perf.data", "-p", processes, "--", "sleep", str(seconds)]):
        cost = measure(store, "put", 64, seconds)[3]
    stacks = run("perf", "script", "-i", "perf.data", "-F", "comm,ip,sym,dso").strip().split("\n\n")
    samples = [[*frames, thread] for thread, *frames in map(str.splitlines, stacks)]
    known = {frame: component_of(frame) for frame in {frame for sample in samples for frame in sample}}
    counts = collections.Counter(next(filter(None, map(known.get, sample)), "other") for sample in samples)
    return {component: count / len(samples) for component, count in counts.most_common()}, cost


def component_of(frame):
    # Type arguments and parameters name types of other components.
    method = re.search(r"\[[\w.]+\] [\w.]+(?=\S*::)", frame)
    return next((name for name, pattern in COMPONENTS.items() if re.search(pattern, method[0] if method else frame)), None)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server", help="the absolute path of a published server, and its flags")
    parser.add_argument("--warm-up", type=int, default=25)
    parser.add_argument("--first-port", type=int, default=16500)
    args = parser.parse_args()
    side = f"DOTNET_PerfMapEnabled=3 DOTNET_EnableWriteXorExecute=0 {args.server}"
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), contextlib.closing(start(0, side, args.first_port)) as store:
        write_loads(20_000)
        store.wait_until_ready()
        measure(store, "put", 64, args.warm_up)
        shares, cost = profile(store, 5)
        explain_puts(store, 2000)
        alone = explain_puts(store, 1000)
        load = subprocess.Popen(["wrk", "-t1", "-c64", "-d1h", "-s", "put.lua", store.address], stdout=subprocess.DEVNULL)
        try:
            loaded = explain_puts(store, 600)
        finally:
            load.terminate()
            load.wait()
    if alone:
        print("| hop | ms with one caller | ms with 64 more |\n|---|---|---|")
        print(*(f"| {hop} | {alone[hop]:.2f} | {loaded[hop]:.2f} |" for hop in alone), sep="\n", end="\n\n")
    print("| component | share | µs per put |\n|---|---|---|")
    print(*(f"| {component} | {share * 100:.0f} % | {share * cost:.0f} |" for component, share in shares.items()), sep="\n")
