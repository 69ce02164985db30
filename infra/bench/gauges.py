"""Measures the live heap and the open files of a server on Linux."""
import os, pathlib, socket, struct, tempfile, urllib.request

import callers


def descriptors(pid: int) -> int:
    return len(os.listdir(f"/proc/{pid}/fd"))


def metric(address: str, name: str) -> float:
    with urllib.request.urlopen(f"{address}/metrics", timeout=60, context=callers.trust) as lines:
        return sum(float(line.split()[-1]) for line in lines if line.startswith((f"{name} ".encode(), f"{name}{{".encode())))


def live_heap(pid: int, address: str) -> int:
    """Has the runtime collect all garbage, by starting a trace with the keyword GCHeapCollect at its diagnostic port, and returns the bytes that remain."""
    provider = "Microsoft-Windows-DotNETRuntime\0"
    buffer_megabytes, nettrace, providers, keywords, level = 1, 1, 1, 0x800000, 4
    payload = struct.pack("<II?IQII", buffer_megabytes, nettrace, False, providers, keywords, level, len(provider)) + provider.encode("utf-16-le") + bytes(4)
    path = str(max(pathlib.Path(tempfile.gettempdir()).glob(f"dotnet-diagnostic-{pid}-*-socket"), key=os.path.getmtime))
    with socket.socket(socket.AF_UNIX) as trace, socket.socket(socket.AF_UNIX) as control:
        collect_tracing, stop_tracing = 3, 1
        send_command(control, path, stop_tracing, send_command(trace, path, collect_tracing, payload))
    return int(metric(address, "dotnet_gc_live_bytes"))


def send_command(port: socket.socket, path: str, command: int, payload: bytes) -> bytes:
    """Sends an EventPipe command, and returns the id of its session."""
    port.connect(path)
    port.sendall(struct.pack("<14sHBBH", b"DOTNET_IPC_V1", 20 + len(payload), 2, command, 0) + payload)
    reply = port.recv(28, socket.MSG_WAITALL)
    if len(reply) != 28:
        raise OSError(f"The runtime refused the command: {reply!r}")
    return reply[20:]
