"""Starts the servers that the benchmarks measure. All of them listen on loopback and keep their data in the current folder."""
import contextlib, os, pathlib, subprocess, sys, tempfile, time, urllib.request
from collections.abc import Callable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
built: pathlib.Path | None = None  # The checkout that --built names.


def run(*command, **options):
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        sys.exit(f"{command[0]} failed:\n{result.stdout}{result.stderr}")
    return result.stdout.strip()


def until(what: str, condition: Callable[[], object], seconds: int = 300, pause: float = 0.5) -> None:
    failure, end = None, time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if condition():
                return
        except OSError as error:
            failure = error
        time.sleep(pause)
    sys.exit(f"Waited {seconds} s for {what}. The last error was: {failure}")


def publish(folder: pathlib.Path, **more: str) -> pathlib.Path:
    """Puts the server into silo/, the command line into cli/, and each further project into the folder of its name."""
    folder.mkdir(exist_ok=True)
    for name, project in {"silo": "silo", "cli": "client/OrleansStore.Cli", **more}.items():
        if not built:
            run("dotnet", "publish", ROOT / project, "-c", "Release", "--use-current-runtime", "--self-contained", "false", "-o", folder / name)
        elif (binaries := built / project / "bin/Debug/net11.0").is_dir():
            (folder / name).symlink_to(binaries)
        else:
            sys.exit(f"{binaries} does not exist. Build that checkout first.")
    return folder


@contextlib.contextmanager
def workspace(published: pathlib.Path | None = None) -> Iterator[pathlib.Path]:
    """Changes to a temporary folder, and publishes the programs into it unless they are given."""
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        os.chmod(folder, 0o755)  # PostgreSQL may run as another user.
        yield published or publish(pathlib.Path(folder))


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

    def processor_seconds(self) -> float:
        return processor_seconds(self.processes)

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def wait_until_ready(self, trust=None, seconds=120):
        deadline = time.monotonic() + seconds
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
    """A store with one process for each datacenter. It uses the ports from port + 1 to port + 23. In a flag, {} is the datacenter's number.

    The datacenters listen for each other from port + 21 on, and dial those ports plus proxy_offset.
    """

    def __init__(self, name, server, port, flags, scheme="http", datacenters=3, first=1, environment=None, embedded=False, proxy_offset=0):
        numbers = range(1, datacenters + 1)
        started = numbers[first - 1:]  # The caller runs the datacenters before the first one.
        self.addresses = [f"{scheme}://127.0.0.1:{port + i}" for i in started]
        self.port, self.address, self.headers, commands = port, self.addresses[0], [], []
        for i in started:
            remotes = ",".join(f"dc{j}=127.0.0.1:{port + 20 + j + proxy_offset}" for j in numbers if j != i)
            links = ["--silo-port", f"{port + 10 + i}", "--gateway-port", f"{port + 20 + i}", *(["--remotes", remotes] if remotes else [])]
            if embedded:
                links = ["--peer", f"127.0.0.1:{port + 20 + i}", "--peers", ",".join(f"dc{j}=127.0.0.1:{port + 20 + j + proxy_offset}" for j in numbers)]
            own = ["--http", f"127.0.0.1:{port + i}", *links, *(flag.format(i) for flag in flags)]
            commands.append([server, "--engine", "embedded" if embedded else "orleans", "--datacenter", f"dc{i}", "--data", f"data-{name}", *own])
        super().__init__(name, commands, [f"{address}/health/ready" for address in self.addresses], environment)

    def usage(self, number: int) -> tuple[int, float]:
        """Returns the resident bytes and the processor seconds of one datacenter."""
        process = self.processes[number - 1]
        return int(pathlib.Path(f"/proc/{process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE"), processor_seconds([process])

    def allocated_bytes(self) -> float:
        lines = (line for address in self.addresses for line in urllib.request.urlopen(f"{address}/metrics"))
        return sum(float(line.split()[1]) for line in lines if line.startswith(b"dotnet_gc_allocated_bytes_total"))


@contextlib.contextmanager
def temporary_store(programs: pathlib.Path, port: int, *flags: str) -> Iterator[Store]:
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        with contextlib.closing(Store("dc", programs / "silo/OrleansStore.Silo", port, flags)) as store:
            store.wait_until_ready()
            yield store
