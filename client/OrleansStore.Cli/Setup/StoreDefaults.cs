namespace OrleansStore.Cli.Setup;

/// <summary>The options of the first run of <c>ostore init</c> that later runs inherit.</summary>
/// <param name="FirstPorts">The ports of the first server on each machine.</param>
/// <param name="BackupTargets">The entries of the server's <c>--backup-target</c>.</param>
/// <param name="BackupS3Endpoint">The service of the targets in S3, or null for Amazon's.</param>
/// <param name="Buckets">The server's <c>--buckets</c>, or null for a store that was set up without it.</param>
internal sealed record StoreDefaults(Dictionary<PortKind, int> FirstPorts, string[] BackupTargets, string? BackupS3Endpoint = null, string? Buckets = null)
{
    public static StoreDefaults Initial => new(new() { [PortKind.Http] = 5101, [PortKind.Gateway] = 5201, [PortKind.Silo] = 5301 }, [], Buckets: "auto");

    /// <summary>Whether the ports are valid, and include those that every server needs.</summary>
    public static bool AreComplete(Dictionary<PortKind, int> ports) =>
        Initial.FirstPorts.Keys.All(ports.ContainsKey) && ports.All(static port => Enum.IsDefined(port.Key) && port.Value is > 0 and <= ushort.MaxValue);
}
