"""Measures what TLS, tokens and encryption at rest cost.

  infra/bench/run.py security [--rounds R] [--warm-up R] [--seconds S] [--connections N] [--features A,B] [--bin DIR] [--first-port P]

Four stores run side by side on loopback, each with three processes of the Orleans engine and default settings: a plain one, and one for each feature. Each has
its own wrk, which keeps its connections and is suspended between its turns, so no TLS handshake is measured. The turns are short and change their order,
because the speed of a shared machine drifts. All stores get the same warm-up, and each ratio compares two turns of the same round. It takes about four minutes.

Needs wrk and the .NET SDK. --bin names a folder with published copies of the server and the command line in silo/ and cli/; by default they are published now.
"""
import argparse, contextlib, os, pathlib, re, signal, ssl, statistics, subprocess, sys, tempfile, time

from servers import Store, processor_seconds, publish, run

KEYS = 10_000

# The start of a turn is not counted, because buckets wake up and the previous store finishes its requests.
SETTLE_TICKS = 4
TICKS_PER_SECOND = 10
SCRIPT = f"""
local ffi = require("ffi")
ffi.cdef("int gettimeofday(long *time, void *zone);")
local now, value, sent, worker = ffi.new("long[2]"), string.rep("v", 256), 0
counts = {{}}
function setup(thread) worker = thread end
function init(args) method = args[1] end
function request()
  ffi.C.gettimeofday(now, nil)
  local tick = tonumber(now[0] * {TICKS_PER_SECOND} + now[1] * {TICKS_PER_SECOND} / 1000000)
  counts[tick], sent = (counts[tick] or 0) + 1, sent + 1
  return wrk.format(method, string.format("/v1/kv/app/key-%08d", sent % {KEYS}), nil, method == "PUT" and value or nil)
end
function done() for tick, count in pairs(worker:get("counts")) do print(string.format("tick %d %d", tick, count)) end end
"""


class Load:
    """One wrk that sends requests to one store, but only during its turns."""

    def __init__(self, store, method, connections):
        self.store, self.method, self.turns = store, method, []
        options = ["-t1", f"-c{connections}", "-d1h", "--timeout", "2m", "-s", "load.lua", *store.headers]
        self.wrk = subprocess.Popen(["wrk", *options, store.address, "--", method], stdout=subprocess.PIPE, text=True)
        time.sleep(1)
        self.wrk.send_signal(signal.SIGSTOP)

    def close(self):
        self.wrk.kill()
        self.wrk.wait()

    def take_turn(self, seconds):
        self.wrk.send_signal(signal.SIGCONT)
        first = int(time.time() * TICKS_PER_SECOND) + SETTLE_TICKS
        ticks, used = range(first, first + round(seconds * TICKS_PER_SECOND)), []
        for tick in (ticks.start, ticks.stop):
            time.sleep(max(0, tick / TICKS_PER_SECOND - time.time()))
            used.append((processor_seconds(self.store.processes), processor_seconds([self.wrk])))
        self.wrk.send_signal(signal.SIGSTOP)
        self.turns.append((ticks, *(after - before for before, after in zip(*used))))

    def finish(self):
        """Returns for each turn the requests per second, and the microseconds of processor time per request in the servers and in wrk."""
        self.wrk.send_signal(signal.SIGINT)
        self.wrk.send_signal(signal.SIGCONT)
        report = self.wrk.communicate()[0]
        if self.wrk.returncode != 0 or re.search("Non-2xx|Socket errors", report):
            sys.exit(f"The {self.method} load of the store '{self.store.name}' had errors:\n{report.partition('tick')[0]}")
        counts = {int(tick): int(count) for tick, count in re.findall(r"tick (\d+) (\d+)", report)}
        if self.method == "PUT" and sum(counts.values()) < KEYS * 1.1:
            sys.exit(f"The store '{self.store.name}' took only {sum(counts.values())} puts, so some of the {KEYS} keys are missing. Use more rounds.")
        totals = (max(1, sum(counts.get(tick, 0) for tick in ticks)) for ticks, _, _ in self.turns)
        return [(n * TICKS_PER_SECOND / len(ticks), servers * 1e6 / n, wrk * 1e6 / n) for n, (ticks, servers, wrk) in zip(totals, self.turns)]


def start(stack, programs, args):
    ostore = programs / "cli" / "ostore"
    run(ostore, "certificates", "tls")
    run(ostore, "encryption", "new-key", "master.key")
    root_token = run(ostore, "access", "root-token", "root-token")
    variants = [
        ("plain", [], "http"),
        ("tls", ["--http-certificate", "tls/http.pem", "--http-key", "tls/http.key"], "https"),
        ("tokens", ["--access", "on", "--root-token-file", "root-token", "--audit-log", "audit.log"], "http"),
        ("encryption", ["--encryption-key-file", "master.key"], "http"),
    ]
    stores = []
    for number, (name, flags, scheme) in enumerate(variants):
        if name != "plain" and name not in args.features.split(","):
            continue
        store = stack.enter_context(contextlib.closing(Store(name, programs / "silo" / "OrleansStore.Silo", args.first_port + 30 * number, flags, scheme)))
        store.wait_until_ready(ssl.create_default_context(cafile="tls/ca.pem"))
        if name == "tokens":
            environment = {**os.environ, "OSTORE_ENDPOINTS": store.address, "OSTORE_TOKEN": root_token}
            run(ostore, "access", "role", "create", "app", "--write", "app/", env=environment)
            token = run(ostore, "access", "user", "create", "app", "--role", "app", "--issue-token", env=environment)
            store.headers = ["-H", f"Authorization: Bearer {token}"]
        stores.append(store)
    return stores


def measure(stores, method, warm_up, args):
    with contextlib.ExitStack() as stack:
        loads = [stack.enter_context(contextlib.closing(Load(store, method, args.connections))) for store in stores]
        for number in range(warm_up + args.rounds):
            # Every store gets each place in the order, and follows each of its two neighbours.
            first = number // 2 % len(loads)
            for load in (loads[first:] + loads[:first])[::-1 if number % 2 else 1]:
                load.take_turn(args.seconds)
        results = {load.store.name: load.finish()[warm_up:] for load in loads}
    for name, turns in results.items():
        low, ratio, high = statistics.quantiles([own[0] / plain[0] for own, plain in zip(turns, results["plain"])])
        rate, servers, wrk = (statistics.median(column) for column in zip(*turns))
        print(f"{method.lower()} {name:11} {rate:10.0f} {ratio:6.2f} {low:6.2f} {high:5.2f} {servers:11.0f} {wrk:7.0f}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default in (("rounds", 8), ("warm-up", 10), ("connections", 64), ("first-port", 15600)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--seconds", type=float, default=1.5)
    parser.add_argument("--features", default="tls,tokens,encryption")
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve())
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        pathlib.Path("load.lua").write_text(SCRIPT)
        stores = start(stack, args.bin or publish(pathlib.Path(folder)), args)
        print(f"{args.connections} callers, medians of {args.rounds} rounds of {args.seconds} s; processor time per request in microseconds")
        print(f"{'':15} {'requests/s':>10} {'ratio':>6} {'quartiles':>12} {'in servers':>11} {'in wrk':>7}")
        measure(stores, "PUT", args.warm_up, args)

        # Gets need less warm-up, because they share most of their code with puts and run in one process.
        measure(stores, "GET", args.warm_up // 3, args)
