using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansStore.Client;
using OrleansStore.Client.Orleans;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Abstractions.Files;
using OrleansStore.Grains.Tests.Calls;

namespace OrleansStore.Grains.Tests.Files;

/// <summary>The bytes of files cross the network as they are, and not as one field for each byte.</summary>
[Trait("Category", "Integration")]
public sealed class PackedPieceTests(TransferCluster cluster) : IClassFixture<TransferCluster>
{
    private readonly Serializer _serializer = cluster.Client.ServiceProvider.GetRequiredService<Serializer>();
    private readonly string _path = TestKeys.Unique();

    [Theory, InlineData(100_000), InlineData(2_500_000)]
    public async Task Upload_SendsLittleMoreThanTheFile(int size)
    {
        var (bytes, sent) = (BytesOf(size), 0L);
        var grains = WriteWindowTests.Fake(typeof(IGrainFactory), (getGrain, key) =>
        {
            var grain = getGrain.Invoke(cluster.Client, key);
            return WriteWindowTests.Fake(getGrain.ReturnType, (method, arguments) =>
            {
                Interlocked.Add(ref sent, _serializer.SerializeToArray(arguments).Length);
                return method.Invoke(grain, arguments)!;
            });
        });

        await new GrainStore((IGrainFactory)grains, new() { Timeout = TimeSpan.FromSeconds(50), AttemptTimeout = TimeSpan.FromSeconds(25) })
            .Files.WriteAsync(_path, bytes);

        Assert.InRange(sent, size, size * 1.05);
        Assert.Equal(bytes, await cluster.Store(isInSilo: false).Files.ReadAllBytesAsync(_path));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Download_IsPacked_OnlyForACallerThatKnowsThatForm(bool acceptsPacked)
    {
        var (bytes, timeout) = (BytesOf(100_000), TimeSpan.FromSeconds(20));
        await cluster.Store(isInSilo: true).Files.WriteAsync(_path, bytes);
        var read = new ReadFile(_path, Offset: 0, Version: null, new ReadTerms()) { AcceptsPacked = acceptsPacked };
        var grain = cluster.Client.GetGrain<IDownloadGrain>(Guid.NewGuid());
        await grain.OpenAsync(token: null, "default", read, timeout);

        RouterAnswer<FileContent>[] answers =
            [await grain.NextAsync(), await cluster.Client.GetGrain<IRouterGrain>("default").ExecuteAsync(SecretToken.None, read, timeout)];

        await grain.CloseAsync();
        Assert.All(answers.Select(static answer => answer.Result!), content =>
        {
            Assert.Equal(bytes, (acceptsPacked ? content.Pieces : content.Unpacked).SelectMany(static piece => piece.ToArray()));
            Assert.Equal(acceptsPacked, _serializer.SerializeToArray(content).Length < bytes.Length * 1.05);
        });
    }

    private static byte[] BytesOf(int size) => [.. Enumerable.Range(0, size).Select(static number => (byte)(number * 7))];
}
