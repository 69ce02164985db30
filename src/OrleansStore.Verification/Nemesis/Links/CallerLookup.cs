using System.Net;
using System.Net.Sockets;

namespace OrleansStore.Verification.Nemesis.Links;

/// <summary>Finds the datacenter that has opened a loopback connection, from the sockets of its processes in <c>/proc</c>. Thread-safe.</summary>
/// <remarks>A silo announces one address to all others, and their traffic may be encrypted, so its proxy has no other way to tell them apart.</remarks>
internal sealed class CallerLookup(Func<IEnumerable<(int ProcessId, int Datacenter)>> listProcesses, TimeProvider time)
{
    private const int MaxReadings = 3;

    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    // A partition causes hundreds of attempts to connect per second. They share one reading, which takes milliseconds.
    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(150);

    private readonly Lock _gate = new();
    private Task<ILookup<string, int?>>? _next;
    private Task _last = Task.CompletedTask;

    public static bool IsSupported => File.Exists(Tables[0]);

    /// <summary>Returns the datacenter at the other end of an accepted socket, or null if none of the processes holds that end.</summary>
    public async Task<int?> FindAsync(Socket accepted)
    {
        var ports = $"{((IPEndPoint)accepted.RemoteEndPoint!).Port:X4}{((IPEndPoint)accepted.LocalEndPoint!).Port:X4}";
        int? caller = null;

        // The kernel can skip a row of its table while other sockets are being closed.
        for (var attempt = 0; attempt < MaxReadings && caller is null; attempt++)
        {
            Task<ILookup<string, int?>> reading;
            lock (_gate)
            {
                _last = reading = _next ??= ReadAsync(_last);
            }

            caller = (await reading.ConfigureAwait(false))[ports].FirstOrDefault();
        }

        return caller;
    }

    private static string?[] ListOpenFiles(int processId)
    {
        try
        {
            return [.. Directory.EnumerateFileSystemEntries($"/proc/{processId}/fd").Select(static path => new FileInfo(path).LinkTarget)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has exited.
            return [];
        }
    }

    private async Task<ILookup<string, int?>> ReadAsync(Task previous)
    {
        // Overlapping readings would slow each other on a busy machine, until all callers time out and dial again.
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(BatchDelay, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _next = null;
        }

        // Columns 1 and 2 are the local and the remote address, which end with the port in hexadecimal. Column 9 is the inode.
        var rows = Tables.Where(File.Exists).SelectMany(static table => File.ReadLines(table).Skip(1))
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var sockets = from process in listProcesses()
                      from file in ListOpenFiles(process.ProcessId)
                      join row in rows on file equals $"socket:[{row[9]}]"
                      select (Ports: row[1][^4..] + row[2][^4..], process.Datacenter);
        return sockets.ToLookup(static each => each.Ports, static each => (int?)each.Datacenter);
    }
}
