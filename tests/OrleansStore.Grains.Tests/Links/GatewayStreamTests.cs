using System.Buffers;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansStore.Grains.Abstractions;
using OrleansStore.Grains.Links;

namespace OrleansStore.Grains.Tests.Links;

[Trait("Category", "Unit")]
public sealed class GatewayStreamTests
{
    private const ulong Seed = 0x5EED_0002;
    private static readonly StreamId Id = new(17);

    [Fact]
    public async Task Bytes_AreReadInOrder_HoweverTheirBatchesOvertakeEachOther()
    {
        var random = new SplitMix64(Seed);
        for (var run = 0; run < 50; run++)
        {
            var stream = Create();
            var batches = Enumerable.Range(0, 40).Select(n => Batch(n, [(byte)n, (byte)run])).ToArray();
            for (var first = 0; first < batches.Length; first += 8)
            {
                foreach (var batch in Shuffled(batches.AsSpan(first, 8).ToArray(), random))
                {
                    Assert.True(await stream.ReceiveAsync(batch), $"seed {Seed:x}, run {run}");
                }
            }

            var read = await stream.Input.ReadAsync();
            Assert.Equal(batches.SelectMany(batch => batch.Bytes), read.Buffer.ToArray());
        }
    }

    [Fact]
    public async Task Stream_Breaks_WhenABatchComesTwice()
    {
        var stream = Create();
        Assert.True(await stream.ReceiveAsync(Batch(0, [1])));

        Assert.False(await stream.ReceiveAsync(Batch(0, [1])));

        await Assert.ThrowsAsync<IOException>(async () => await ReadToEndAsync(stream));
    }

    [Theory]
    [InlineData(GatewayStream.MaxBatchBytes, GatewayStream.MaxEarly)]
    [InlineData(1, GatewayStream.MaxEarly * AcknowledgementSchedule.MaxBatches)]
    public async Task Stream_Breaks_WhenABatchIsMissingForTooLong(int bytes, int limit)
    {
        var stream = Create();
        for (var n = 1; n <= limit; n++)
        {
            Assert.True(await stream.ReceiveAsync(Batch(n, new byte[bytes])));
        }

        Assert.False(await stream.ReceiveAsync(Batch(limit + 1, [1])));
    }

    [Fact]
    public void Acknowledgement_IsDue_ByCountBytesAndTime()
    {
        var time = new FakeTimeProvider();
        var schedule = new AcknowledgementSchedule(time);

        var due = Enumerable.Range(0, 40).Where(_ => schedule.IsDue(10)).ToList();
        Assert.Equal([0, AcknowledgementSchedule.MaxBatches, 2 * AcknowledgementSchedule.MaxBatches], due);
        Assert.True(schedule.IsDue(GatewayStream.MaxBatchBytes));
        Assert.False(schedule.IsDue(10));
        time.Advance(AcknowledgementSchedule.Interval);
        Assert.True(schedule.IsDue(10));
    }

    [Fact]
    public async Task Batches_AreSentOneWay_AfterTheFirst()
    {
        var carrier = new RecordingCarrier();
        await using var stream = new GatewayStream(Id, "dc1", carrier, new GatewayStreams { Time = new FakeTimeProvider() });
        await stream.OpenAsync(CancellationToken.None);

        List<bool> oneWay = [];
        for (var n = 0; n < 3; n++)
        {
            await stream.Output.WriteAsync(new byte[] { 1 });
            oneWay.Add(await carrier.Calls.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        }

        Assert.Equal([false, true, true], oneWay);
    }

    [Fact]
    public async Task Batch_IsNotAnswered_BeforeTheReaderHasRoom()
    {
        var stream = Create();
        var waiting = Task.CompletedTask;
        long sent = 0;
        for (var n = 0; n < 64 && waiting.IsCompleted; n++)
        {
            waiting = stream.ReceiveAsync(Batch(n, new byte[GatewayStream.MaxBatchBytes])).AsTask();
            sent += GatewayStream.MaxBatchBytes;
        }

        Assert.False(waiting.IsCompleted, "4 MiB were taken although nobody reads.");
        var read = await stream.Input.ReadAsync();
        Assert.Equal(sent, read.Buffer.Length);
        stream.Input.AdvanceTo(read.Buffer.End);
        await waiting.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task WaitingBatch_IsRefused_WhenTheStreamBreaks()
    {
        var stream = Create();
        var sends = Enumerable.Range(0, 16).Select(n => stream.ReceiveAsync(Batch(n, new byte[GatewayStream.MaxBatchBytes])).AsTask()).ToList();
        var waiting = sends.Where(send => !send.IsCompleted).ToList();
        Assert.NotEmpty(waiting);

        stream.Abort();

        foreach (var send in waiting)
        {
            Assert.False(await send.WaitAsync(TimeSpan.FromMinutes(1)));
        }
    }

    private static GatewayStream Create()
    {
        static IHost CreateClient() => new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true }).Build();
        var gateways = new NamedGateways([], TimeSpan.FromSeconds(1), TimeProvider.System);
        return new GatewayStream(Id, "dc1", new RemoteGateway("dc2", gateways, CreateClient, NullLogger.Instance), new GatewayStreams());
    }

    private static StreamBatch Batch(long sequence, byte[] bytes) => new(Id, "dc2", sequence, bytes, IsLast: false);

    private static async Task ReadToEndAsync(GatewayStream stream)
    {
        while (true)
        {
            var read = await stream.Input.ReadAsync();
            stream.Input.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted)
            {
                return;
            }
        }
    }

    private static StreamBatch[] Shuffled(StreamBatch[] batches, SplitMix64 random)
    {
        for (var i = batches.Length - 1; i > 0; i--)
        {
            var j = (int)(random.NextUInt64() % (ulong)(i + 1));
            (batches[i], batches[j]) = (batches[j], batches[i]);
        }

        return batches;
    }

    private sealed class RecordingCarrier : IStreamCarrier
    {
        /// <summary>For each call, whether it was one-way.</summary>
        public Channel<bool> Calls { get; } = Channel.CreateUnbounded<bool>();

        public string Remote => "dc2";

        public ValueTask<bool> SendAsync(StreamBatch batch) => new(Calls.Writer.TryWrite(false));

        public bool TryPost(StreamBatch batch) => Calls.Writer.TryWrite(true);

        public void Abort(StreamId stream, string from) => Calls.Writer.Complete();
    }
}
