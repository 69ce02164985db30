#!/usr/bin/env python3
"""Measures what TLS, tokens and encryption at rest cost.

  infra/bench/security.py [--rounds R] [--seconds S] [--connections N] [--bin DIR] [--first-port P]

Four stores run side by side on loopback, each with three processes of the Orleans engine and default settings: a plain one, and one for each feature. wrk loads
one store at a time, in short rounds and changing order, because the speed of a shared machine drifts. Each ratio compares two runs of the same round.
The first seconds of a run are not counted, because connections are opened and buckets wake up in them.

Needs wrk and the .NET SDK. --bin names a folder with published copies of the server and the command line in silo/ and cli/; by default they are published now.
"""
import argparse, contextlib, math, os, pathlib, re, ssl, statistics, subprocess, sys, tempfile, time, urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
KEYS = 20_000
SETUP_SECONDS = 2
SCRIPT = """
local threads = {}
function setup(thread) thread:set("id", #threads); table.insert(threads, thread) end
function init(args)
  math.randomseed(os.time() * 31 + id * 7919)
  n, value, counted, first, last = id, string.rep("v", 256), 0, tonumber(args[1]), tonumber(args[2])
end
function path(number) return string.format("/v1/kv/app/key-%%08d", number) end
function request()
  local now = os.time()
  if now >= first and now < last then counted = counted + 1 end
  %s
end
function done() print("counted " .. threads[1]:get("counted") + threads[2]:get("counted")) end
"""
LOADS = {
    "preload": f'n = (n + 2) % {KEYS}; return wrk.format("PUT", path(n), nil, value)',
    "put": f'return wrk.format("PUT", path(math.random(0, {KEYS - 1})), nil, value)',
    "get": f'return wrk.format("GET", path(math.random(0, {KEYS - 1})))',
}


def run(*command, **options):
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        sys.exit(f"{command[0]} failed:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


class Store:
    def __init__(self, name, server, port, flags, scheme="http"):
        self.name, self.address, self.headers, self.processes = name, f"{scheme}://127.0.0.1:{port + 1}", [], []
        self.ready = [f"{scheme}://127.0.0.1:{port + i}/health/ready" for i in (1, 2, 3)]
        for i in (1, 2, 3):
            remotes = ",".join(f"dc{j}=127.0.0.1:{port + 20 + j}" for j in (1, 2, 3) if j != i)
            ports = ["--http", f"127.0.0.1:{port + i}", "--silo-port", f"{port + 10 + i}", "--gateway-port", f"{port + 20 + i}", "--remotes", remotes]
            with open(f"{name}{i}.log", "w") as log:
                command = [server, "--engine", "orleans", "--datacenter", f"dc{i}", "--data", f"data-{name}", *ports, *flags]
                self.processes.append(subprocess.Popen(command, stdout=log, stderr=log))

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def wait_until_ready(self):
        trust, deadline = ssl.create_default_context(cafile="tls/ca.pem"), time.monotonic() + 120
        for url in self.ready:
            while True:
                try:
                    urllib.request.urlopen(url, context=trust).close()
                    break
                except OSError as error:
                    if time.monotonic() > deadline:
                        sys.exit(f"{url} is not ready: {error}\n{pathlib.Path(f'{self.name}1.log').read_text()}")
                    time.sleep(0.3)

    def processor_seconds(self):
        ticks = (sum(map(int, pathlib.Path(f"/proc/{process.pid}/stat").read_text().split()[13:15])) for process in self.processes)
        return sum(ticks) / os.sysconf("SC_CLK_TCK")

    def load(self, operation, connections, seconds):
        """Returns the number of requests, the requests per second, and the microseconds of processor time per request."""
        first = math.ceil(time.time() + SETUP_SECONDS)
        last = first + seconds
        options = ["-t2", f"-c{connections}", f"-d{math.ceil(last - time.time())}s", "--timeout", "10s", "-s", f"{operation}.lua", *self.headers]
        with subprocess.Popen(["wrk", *options, self.address, "--", f"{first}", f"{last}"], stdout=subprocess.PIPE, text=True) as wrk:
            used = []
            for moment in (first, last):
                time.sleep(max(0, moment - time.time()))
                used.append(self.processor_seconds())
            report = wrk.communicate()[0]
        if wrk.returncode != 0 or re.search("Non-2xx|Socket errors", report):
            sys.exit(f"The {operation} load of the store '{self.name}' had errors:\n{report}")
        count = int(re.search(r"counted (\d+)", report)[1])
        return count, count / seconds, (used[1] - used[0]) * 1e6 / count


def publish(folder):
    for project, name in (("silo", "silo"), ("client/OrleansStore.Cli", "cli")):
        run("dotnet", "publish", ROOT / project, "-c", "Release", "--use-current-runtime", "--self-contained", "false", "-o", folder / name)
    return folder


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
        store = stack.enter_context(contextlib.closing(Store(name, programs / "silo" / "OrleansStore.Silo", args.first_port + 30 * number, flags, scheme)))
        store.wait_until_ready()
        if name == "tokens":
            environment = {**os.environ, "OSTORE_ENDPOINTS": store.address, "OSTORE_TOKEN": root_token}
            run(ostore, "access", "role", "create", "app", "--write", "app/", env=environment)
            token = run(ostore, "access", "user", "create", "app", "--role", "app", "--issue-token", env=environment)
            store.headers = ["-H", f"Authorization: Bearer {token}"]
        # One run writes every key, and all of them warm up the processes.
        seconds = 20
        while store.load("preload", args.connections, seconds)[0] < KEYS * 1.1:
            seconds += 4
        store.load("get", args.connections, 6)
        stores.append(store)
    return stores


def measure(stores, args):
    print(f"{args.connections} callers, medians of {args.rounds} rounds of {args.seconds} s")
    print(f"{'':15} {'requests/s':>10} {'ratio':>6} {'quartiles':>12} {'us':>5}")
    for operation in ("put", "get"):
        results = {store.name: [] for store in stores}
        for number in range(args.rounds):
            first = number % len(stores)
            for store in stores[first:] + stores[:first]:
                results[store.name].append(store.load(operation, args.connections, args.seconds))
        for name, runs in results.items():
            low, ratio, high = statistics.quantiles([own[1] / plain[1] for own, plain in zip(runs, results["plain"])])
            rate, cost = (statistics.median(each[column] for each in runs) for column in (1, 2))
            print(f"{operation} {name:11} {rate:10.0f} {ratio:6.2f} {low:6.2f} {high:5.2f} {cost:5.0f}", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default in (("rounds", 8), ("seconds", 3), ("connections", 64), ("first-port", 15600)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--bin", type=lambda path: pathlib.Path(path).resolve())
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        for name, request in LOADS.items():
            pathlib.Path(f"{name}.lua").write_text(SCRIPT % request)
        measure(start(stack, args.bin or publish(pathlib.Path(folder)), args), args)


if __name__ == "__main__":
    main()
