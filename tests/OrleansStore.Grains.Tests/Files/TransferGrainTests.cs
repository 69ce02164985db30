using System.Collections.Immutable;
using OrleansStore.Client;
using OrleansStore.Grains.Abstractions.Files;

namespace OrleansStore.Grains.Tests.Files;

/// <summary>Files of several batches, and callers that go away in the middle.</summary>
[Trait("Category", "Integration")]
public sealed class TransferGrainTests(TransferCluster cluster) : IClassFixture<TransferCluster>
{
    private const int Batch = FileBatches.BatchBytes;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);
    private static readonly byte[] Bytes = RandomBytes((2 * Batch) + 17);

    private readonly string _path = TestKeys.Unique();

    [Theory, InlineData(false, 2 * Batch), InlineData(false, (2 * Batch) + 17), InlineData(true, (2 * Batch) + 17)]
    public async Task LongFile_IsWrittenAppendedCopiedAndRead(bool isInSilo, int size)
    {
        var (files, bytes) = (cluster.Store(isInSilo).Files, Bytes[..size]);

        await files.WriteAsync(_path, bytes, new() { PartBytes = Batch + 1 });
        await files.AppendAsync(_path, bytes);
        await files.CopyAsync(_path, $"{_path}-copy");

        Assert.True((await files.ReadAllBytesAsync($"{_path}-copy")).AsSpan().SequenceEqual([.. bytes, .. bytes]));
        await cluster.UntilAllIsFreeAsync();
    }

    [Fact]
    public async Task Upload_ChangesNothing_AndFreesItsBuffers_WhenItsCallerStaysAway()
    {
        var grain = cluster.Client.GetGrain<IUploadGrain>(Guid.NewGuid());
        var step = await grain.BeginAsync(token: null, "default", PutOfFirstBatch(), CallTimeout);
        Assert.Equal(new FileOutcome(IsPending: true, WantsBytes: true), step.Result);
        Assert.InRange(cluster.PooledBytes, 1, long.MaxValue);

        cluster.ExpireTransfers();
        await cluster.UntilAllIsFreeAsync();

        Assert.Equal(ErrorCode.OutcomeUnknown, (await grain.ContinueAsync([Bytes.AsMemory(Batch)])).TransientError);
        Assert.Null(await cluster.Store(isInSilo: false).Files.GetInfoAsync(_path));
    }

    [Fact]
    public async Task Upload_RefusesASecondBeginning_AndBytesThatDoNotMatchTheChecksum()
    {
        var grain = cluster.Client.GetGrain<IUploadGrain>(Guid.NewGuid());
        await grain.BeginAsync(token: null, "default", PutOfFirstBatch(), CallTimeout);

        Assert.Equal(ErrorCode.BadRequest, (await grain.BeginAsync(token: null, "default", PutOfFirstBatch(), CallTimeout)).Refusal);
        Assert.Equal(ErrorCode.ChecksumMismatch, (await grain.ContinueAsync([new byte[Bytes.Length - Batch]])).Refusal);
        await cluster.UntilAllIsFreeAsync();
    }

    [Fact]
    public async Task Download_ContinuesWithItsVersion_AfterItsGrainHasEnded()
    {
        var files = cluster.Store(isInSilo: false).Files;
        await files.WriteAsync(_path, Bytes);
        var read = new byte[Bytes.Length];
        await using var stream = await files.OpenReadAsync(_path);
        await stream.ReadExactlyAsync(read.AsMemory(0, 10));
        await files.WriteAsync(_path, "new"u8.ToArray());

        cluster.ExpireTransfers();
        await cluster.UntilAllIsFreeAsync();
        await stream.ReadExactlyAsync(read.AsMemory(10));

        Assert.True(read.AsSpan().SequenceEqual(Bytes));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Download_FreesItsBuffers_WhenItIsDisposedOfEarly(bool isInSilo)
    {
        var files = cluster.Store(isInSilo).Files;
        await files.WriteAsync(_path, Bytes);
        await using (var stream = await files.OpenReadAsync(_path))
        {
            await stream.ReadExactlyAsync(new byte[10]);
            Assert.InRange(cluster.PooledBytes, 1, long.MaxValue);
        }

        await cluster.UntilAllIsFreeAsync();
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(count).NextBytes(bytes);
        return bytes;
    }

    private PutFile PutOfFirstBatch() => new(
        _path,
        new BodyMessage(Bytes.Length, Castagnoli.Append(0, Bytes), [Bytes.AsMemory(0, Batch)]),
        DescriptionMessage.Of(contentType: null, ImmutableDictionary<string, string>.Empty),
        new TermsMessage(Condition: null, Revision.None, Locks: null, TimeToLive: null, Lease: null, IdempotencyKey: null));
}
