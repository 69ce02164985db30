using OrleansStore.Datacenters.Encryption;
using OrleansStore.Embedded.Testing;
using OrleansStore.Service.Availability;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Status;
using OrleansStore.Storage.Testing;
using static OrleansStore.Embedded.Tests.Harness.KeyspaceCalls;

namespace OrleansStore.Embedded.Tests.Encryption;

/// <summary>An operator's steps for encryption at rest, and records that a search of the disk can find.</summary>
internal static class EncryptionCalls
{
    public const string Default = "default";

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    public static EncryptionStatus Status(VirtualCluster store, int number = 1) =>
        store.Run(number, static (datacenter, context) => datacenter.ExecuteAsync(new EncryptionStatusRequest(), context, CancellationToken.None));

    public static EncryptionStatus Rotate(VirtualCluster store, int number = 1) =>
        store.Run(number, static (datacenter, context) => datacenter.ExecuteAsync(new RotateDataKeyRequest(), context, CancellationToken.None));

    public static EncryptionStatus AwaitEncrypted(VirtualCluster store, int number = 1)
    {
        var since = store.World.NowTicks;
        EncryptionStatus status;
        while ((status = Status(store, number)).State != EncryptionState.Encrypted)
        {
            Assert.True(store.World.NowTicks - since < Timeout.Ticks, $"The job does not finish: {status}, {string.Join(", ", status.Keys)}");
            store.World.RunFor(TimeSpan.FromMilliseconds(250));
        }

        Assert.Equal(0, status.PlaintextBytes);
        Assert.Single(status.Keys);
        return status;
    }

    public static string? Warning(VirtualCluster store, int number = 1) =>
        store[number].Store.Readiness.Reasons.FirstOrDefault(static reason => reason is { Code: ReadinessCodes.EncryptionStalled, IsBlocking: false })?.Text;

    /// <summary>Cuts the power of a datacenter, and starts it with other options.</summary>
    public static void Restart(VirtualCluster store, int number, EncryptionOptions options)
    {
        store.Kill(number, CrashLoss.Random);
        store.Configure(number, own => own with { Encryption = options });
        store.Start(number);
        store.AwaitReady();
    }

    public static void WriteSecrets(VirtualCluster store, int count, string keyspace = Default, int bytes = 20)
    {
        for (var i = 0; i < count; i++)
        {
            Write(store, 1, keyspace, $"secret-key-{i}", $"secret-value-{i}".PadRight(bytes, '.'));
        }
    }

    public static void AssertSecrets(
        VirtualCluster store, int through, int count, string keyspace = Default, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.Equal($"secret-value-{i}", Read(store, through, keyspace, $"secret-key-{i}", consistency)?.TrimEnd('.'));
        }
    }

    public static void Snapshot(VirtualCluster store, int number, uint bucket) =>
        store.Run(number, (datacenter, context) => datacenter.ExecuteAsync(new BucketSnapshotRequest(bucket), context, CancellationToken.None));

    /// <summary>Lists the files that contain a key or value of <see cref="WriteSecrets"/>.</summary>
    public static List<string> FindSecrets(MemoryDisk disk) =>
        [.. disk.Files().Select(static file => file.Path).Where(path => disk.Content(path).AsSpan().IndexOf("secret-"u8) >= 0)];
}
