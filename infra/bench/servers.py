"""Starts the servers that the benchmarks measure. All of them listen on loopback and keep their data in the current folder."""
import os, pathlib, subprocess, sys, time, urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]


def run(*command, **options):
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        sys.exit(f"{command[0]} failed:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


def publish(folder):
    for project, name in (("silo", "silo"), ("client/OrleansStore.Cli", "cli")):
        run("dotnet", "publish", ROOT / project, "-c", "Release", "--use-current-runtime", "--self-contained", "false", "-o", folder / name)
    return folder


def processor_seconds(processes):
    ticks = (sum(map(int, pathlib.Path(f"/proc/{process.pid}/stat").read_text().split()[13:15])) for process in processes)
    return sum(ticks) / os.sysconf("SC_CLK_TCK")


class Servers:
    """Processes that serve together, and the URLs that answer when they are ready."""

    def __init__(self, name, commands, ready, environment=None):
        self.name, self.commands, self.ready, self.environment = name, commands, ready, {**os.environ, **(environment or {})}
        self.processes = [self.start(index) for index in range(len(commands))]

    def start(self, index):
        with open(f"{self.name}{index + 1}.log", "a") as log:
            return subprocess.Popen(self.commands[index], stdout=log, stderr=log, env=self.environment)

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def wait_until_ready(self, trust=None):
        deadline = time.monotonic() + 120
        for url in self.ready:
            while True:
                try:
                    urllib.request.urlopen(url, context=trust).close()
                    break
                except OSError as error:
                    if time.monotonic() > deadline:
                        sys.exit(f"{url} is not ready: {error}\n{pathlib.Path(f'{self.name}1.log').read_text()}")
                    time.sleep(0.3)


class Store(Servers):
    """A store on the Orleans engine with one process for each datacenter. It uses the ports from port + 1 to port + 23. In a flag, {} is the datacenter's number."""

    def __init__(self, name, server, port, flags, scheme="http", datacenters=3, first=1, environment=None):
        numbers = range(1, datacenters + 1)
        started = numbers[first - 1:]  # The caller runs the datacenters before the first one.
        self.addresses = [f"{scheme}://127.0.0.1:{port + i}" for i in started]
        self.address, self.headers, commands = self.addresses[0], [], []
        for i in started:
            remotes = ",".join(f"dc{j}=127.0.0.1:{port + 20 + j}" for j in numbers if j != i)
            ports = ["--http", f"127.0.0.1:{port + i}", "--silo-port", f"{port + 10 + i}", "--gateway-port", f"{port + 20 + i}"]
            own = [*ports, *(["--remotes", remotes] if remotes else []), *(flag.format(i) for flag in flags)]
            commands.append([server, "--engine", "orleans", "--datacenter", f"dc{i}", "--data", f"data-{name}", *own])
        super().__init__(name, commands, [f"{address}/health/ready" for address in self.addresses], environment)
