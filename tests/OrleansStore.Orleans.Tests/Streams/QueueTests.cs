using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.Streams;
using OrleansStore.Client;
using OrleansStore.Orleans.Records;
using OrleansStore.Orleans.Streams.Log;
using OrleansStore.Orleans.Streams.Sending;
using OrleansStore.Orleans.Tests.Support;

namespace OrleansStore.Orleans.Tests.Streams;

/// <summary>The records of a queue, with lost responses, competing writers and wrong clocks.</summary>
[Collection(StoreSilo.Collection), Trait("Category", "Integration")]
public sealed class QueueTests(StoreSilo silo)
{
    private readonly string _name = StoreSilo.NewName();
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UnixEpoch.AddSeconds(1));

    [Fact]
    public async Task Records_HaveTheStoredFormat()
    {
        var batch = EventBatch.Encode(StreamId.Create("n", "k"), [[7], []], context: [9]);

        await new QueueWriter(Queues(), 0, _clock).AppendAsync([new Append(Guid.Empty, batch)]);
        await new QueueLog(Queues(), 0).WriteCheckpointAsync("shop", 5, default);

        var prefix = $"orleans/streams/shop/{_name}/";
        Assert.Equal(
            [
                "queues 0000000000000000001", "{0}/checkpoints/shop 0000000000000000005", "{0}/events/0000000000000000000 ",
                "{0}/events/0000000000001000001 010000006E010000006B01000000070100000009010000006E010000006B000000000100000009",
                "{0}/head 0000000000001000001", "{0}/receipts/00000000000000000000000000000000 ",
            ],
            await silo.Http.ScanAsync(prefix).Select(item =>
                $"{item.Key.GetText()[prefix.Length..]} {(item.ContentType == "text/plain" ? item.GetText() : Convert.ToHexString(item.Value.Span))}")
                .ToListAsync());
    }

    [Fact]
    public async Task Send_IsStoredOnce_WhenItIsRepeatedAtAnotherSilo()
    {
        var calls = 0;
        var sender = new QueueSender(CallAsync, TimeSpan.FromMinutes(5), TimeProvider.System, default);

        await sender.SendAsync(NewAppend(1).Batch);

        Assert.Equal([1, 101, 102], await ReadAsync());

        async Task CallAsync(Append append)
        {
            await new QueueWriter(Queues(), 0, _clock).AppendAsync([append, append, NewAppend(100 + ++calls)]);
            if (calls == 1)
            {
                throw new SiloUnavailableException();
            }
        }
    }

    [Theory]
    [InlineData(ErrorCode.DiskFull, ErrorCode.Forbidden, ErrorCode.DiskFull)]
    [InlineData(ErrorCode.Unavailable, ErrorCode.DiskFull, ErrorCode.DiskFull)]
    [InlineData(ErrorCode.OutcomeUnknown, ErrorCode.DiskFull, ErrorCode.OutcomeUnknown)]
    public async Task FailedSend_IsDefinite_OnlyIfEveryAttemptWas(ErrorCode first, ErrorCode second, ErrorCode expected)
    {
        var codes = new Queue<ErrorCode>([first, second]);
        var sender = new QueueSender(_ => throw ProviderFailure.Create(codes.Dequeue(), ""), TimeSpan.FromMinutes(5), TimeProvider.System, default);

        Assert.Equal(expected, await CodeOfAsync(sender.SendAsync(NewAppend(1).Batch)));
    }

    [Fact]
    public async Task WaitingSends_AreLimitedInSizeAndTime()
    {
        var (called, response) = (new TaskCompletionSource(), new TaskCompletionSource());
        var sender = new QueueSender(_ => called.TrySetResult() ? response.Task : Task.CompletedTask, TimeSpan.FromMinutes(1), _clock, default);
        var largest = new EventBatch(new byte[EventBatch.MaxBytes], 1);
        var inFlight = sender.SendAsync(largest);
        await called.Task;
        var waiting = Enumerable.Range(0, 16).Select(_ => sender.SendAsync(largest)).ToList();

        Assert.Equal(ErrorCode.Throttled, await CodeOfAsync(sender.SendAsync(largest)));
        _clock.Advance(TimeSpan.FromMinutes(2));
        response.SetException(new TimeoutException());

        Assert.Equal(ErrorCode.OutcomeUnknown, await CodeOfAsync(inFlight));
        await Assert.AllAsync(waiting, async send => Assert.Equal(ErrorCode.Unavailable, await CodeOfAsync(send)));
        await sender.SendAsync(largest);
    }

    [Fact]
    public async Task WriterWithASlowClock_Appends_WhenAnotherOvertakesEachAttempt()
    {
        var near = new QueueWriter(Queues(), 0, new FakeTimeProvider(_clock.GetUtcNow().AddHours(1)));
        await near.AppendAsync([NewAppend(1)]);
        var distant = new FaultyStore(silo.Http)
        {
            OnCommit = async (_, _) =>
            {
                await near.AppendAsync(Enumerable.Repeat(1, QueueWriter.MaxAppends).Select(NewAppend));
                return null;
            },
        };

        await new QueueWriter(Queues(distant), 0, _clock).AppendAsync([NewAppend(2)]);
        await near.AppendAsync([NewAppend(3)]);

        Assert.Equal([2, 3], (await ReadAsync()).SkipWhile(item => item == 1));
    }

    [Fact]
    public async Task Trim_DeletesSeveralPages_AndThenMakesNoRequestUntilABatchIsDue()
    {
        var writer = new QueueWriter(Queues(), 0, _clock);
        for (var i = 0; i < 11; i++)
        {
            await writer.AppendAsync([new Append(Guid.NewGuid(), EventBatch.Encode(StreamId.Create("n", "k"), [new byte[1_000_000]], []))]);
        }

        _clock.Advance(TimeSpan.FromSeconds(1));
        await writer.AppendAsync([NewAppend(1)]);
        var requests = 0;
        var log = new QueueLog(new QueueSet(new ProviderStore("", Count), "shop", _name, 1), 0);
        Assert.False((await log.ReadAsync(0, default)).IsLast);

        await log.TrimAsync(1_500_000, default);
        requests = 0;
        await log.TrimAsync(1_999_999, default);

        Assert.Equal((0, 1_000_010), (requests, await log.ReadExpiredAsync(default)));
        Assert.Equal([1], await ReadAsync());

        IStore Count()
        {
            requests++;
            return silo.Http;
        }
    }

    [Fact]
    public async Task Trim_KeepsTheEventsThatAnotherServiceHasNotDelivered()
    {
        var (writer, log) = (new QueueWriter(Queues(), 0, _clock), new QueueLog(Queues(), 0));
        foreach (var payload in (int[])[1, 2])
        {
            await writer.AppendAsync([NewAppend(payload)]);
            _clock.Advance(TimeSpan.FromSeconds(1));
        }

        var events = (await log.ReadAsync(0, default)).Events;
        await log.WriteCheckpointAsync("stopped", events[0].Number, default);
        await log.TrimAsync(events[1].Number, default);
        Assert.Equal([2], await ReadAsync());

        await log.WriteCheckpointAsync("stopped", events[1].Number, default);
        await log.TrimAsync(events[1].Number, default);
        Assert.Empty(await ReadAsync());
    }

    [Fact]
    public async Task AnotherQueueCount_AndADamagedBatch_AreRefused()
    {
        await new QueueWriter(Queues(), 0, _clock).AppendAsync([NewAppend(1)]);
        await silo.Http.PutAsync(Queues().KeysOf(0).Batch(9), new byte[] { 9, 0, 0, 0, 1 }, contentType: EventBatch.ContentType).ThrowIfNotApplied();

        var error = await Assert.ThrowsAsync<OrleansException>(() => new QueueWriter(Queues(count: 2), 1, _clock).AppendAsync([NewAppend(1)]));

        Assert.Contains("2 queues in the silo, but 1 in the store", error.Message);
        Assert.Equal(ErrorCode.UnsupportedFormat, await CodeOfAsync(ReadAsync()));
    }

    [Fact]
    public async Task Streams_Work_OnAStoreInTheSameSilo()
    {
        var (stream, inbox) = (silo.Services.GetRequiredKeyedService<IStreamProvider>("events").GetStream<int>("tests", _name), new Inbox<int>());
        await stream.SubscribeAsync(inbox);

        await stream.OnNextBatchAsync([1, 2]);

        await inbox.ExpectAsync(1, 2);
    }

    private static Append NewAppend(int item) => new(Guid.NewGuid(), EventBatch.Encode(StreamId.Create("n", "k"), [[(byte)item]], []));

    private static async Task<ErrorCode?> CodeOfAsync(Task call) => (await Assert.ThrowsAsync<OrleansException>(() => call)).GetStoreErrorCode();

    private QueueSet Queues(IStore? store = null, int count = 1) => new(StoreSilo.Wrap(store ?? silo.Http), "shop", _name, count);

    private async Task<List<int>> ReadAsync() => (await new QueueLog(Queues(), 0).ReadAsync(0, default)).Events.ConvertAll(each => (int)each.Payload[0]);
}
