"""Faults of lines and disks for servers on loopback. They work alike for any server, because they need nothing inside its process."""
import asyncio, contextlib, fcntl, os, pathlib, random, threading, time
from collections.abc import Iterator

from delays import relay
from servers import run

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
MIN_RETRANSMISSION_SECONDS = 0.2


class Lines:
    """A proxy in front of each server. It finds out which server has dialled, so that each direction of each pair can fail alone."""

    def __init__(self, round_trip: float) -> None:
        self.round_trip = round_trip
        self.pids: list[int] = []
        self.cut: set[tuple[int, int]] = set()  # These directions hold their bytes back, as TCP does if packets are dropped.
        self.loss: dict[tuple[int, int], float] = {}  # A lost segment arrives a retransmission timeout later, and holds up those behind it.
        self.tasks: set[asyncio.Task[None]] = set()

    async def listen(self, port: int, server_port: int, server: int) -> asyncio.Server:
        return await asyncio.start_server(lambda *ends: self.tasks.add(asyncio.create_task(self.forward(server_port, server, *ends))), "127.0.0.1", port)

    def find_dialler(self, port: int) -> int:
        rows = (line.split() for table in pathlib.Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()[1:])
        sockets = {f"socket:[{row[9]}]" for row in rows if row[1].endswith(f":{port:04X}")}
        for index, pid in enumerate(self.pids):
            for descriptor in pathlib.Path(f"/proc/{pid}/fd").glob("*"):
                with contextlib.suppress(FileNotFoundError):
                    if os.readlink(descriptor) in sockets:
                        return index
        raise ConnectionError("The dialler has left.")

    async def forward(self, port: int, server: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(ConnectionError):  # The server may be down. Its peer then dials again.
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
            with contextlib.closing(far_writer):
                dialler = await asyncio.to_thread(self.find_dialler, writer.get_extra_info("peername")[1])
                await asyncio.gather(self.carry(reader, far_writer, (dialler, server)), self.carry(far_reader, writer, (server, dialler)))

    async def carry(self, source: asyncio.StreamReader, target: asyncio.StreamWriter, direction: tuple[int, int]) -> None:
        def delay() -> float:
            is_lost = random.random() < self.loss.get(direction, 0)
            return self.round_trip / 2 + (self.round_trip + MIN_RETRANSMISSION_SECONDS if is_lost else 0)

        await relay(source, target, delay, lambda: direction in self.cut)


class Volume:
    """A file system that can be frozen. Writes to it then wait."""

    def __init__(self, descriptor: int) -> None:
        self.descriptor, self.healed = descriptor, threading.Event()

    def delay_writes(self, seconds: float) -> None:
        """Lets the waiting writes through at this interval, until the volume is healed."""
        while not self.healed.is_set():
            fcntl.ioctl(self.descriptor, FIFREEZE)
            self.healed.wait(seconds)
            fcntl.ioctl(self.descriptor, FITHAW)
            time.sleep(0.001)


@contextlib.contextmanager
def mounted(folder: str) -> Iterator[Volume]:
    os.makedirs(folder)
    run("mkfs.ext4", "-q", f"{folder}.img", "2G")
    run("mount", "-o", "loop", f"{folder}.img", folder)
    os.rmdir(f"{folder}/lost+found")
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        yield Volume(descriptor)
    finally:
        os.close(descriptor)
        run("umount", folder)
