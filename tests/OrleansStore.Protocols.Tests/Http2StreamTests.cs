using OrleansStore.Http.Listening;

namespace OrleansStore.Protocols.Tests;

[Trait("Category", "Unit")]
public sealed class Http2StreamTests
{
    private readonly Http2Budget _budget = new(maxBytes: 0, maxStreams: 200);

    [Fact]
    public void Scanner_FindsTheSameStreams_HoweverTheBytesAreDivided()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            List<byte> bytes = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];
            List<int> expected = [], found = [];
            for (var id = 1; id < 1000; id += 2 * random.Next(1, 200))
            {
                // Headers, data, the acknowledgement of a ping, and then the last data, trailers or a reset.
                var last = random.GetItems<byte>([0, 1, 3], 1)[0];
                bytes.AddRange([.. Frame(random, 1, 4, id), .. Frame(random, 0, 0, id), .. Frame(random, 6, 1, 0)]);
                bytes.AddRange(Frame(random, last, (byte)(last == 3 ? 0 : 1), id));
                expected.AddRange([id, -id]);
            }

            var scanner = new Http2FrameScanner(found.Add, id => found.Add(-id));
            foreach (var chunk in bytes.Chunk(1 + seed))
            {
                scanner.Scan(chunk);
            }

            Assert.Equal(expected, found);
        }
    }

    [Fact]
    public void Stream_Counts_UntilBothDirectionsHaveEnded_AndThenInThePool()
    {
        using var account = Open(150);
        ForEach(150, account.OnAnswered);
        Assert.Equal(150, _budget.Streams);

        ForEach(150, account.OnInputEnded);
        Assert.Equal(StreamAccount.MaxPooled, _budget.Streams);

        ForEach(StreamAccount.KeptSeconds, _ => account.Tick());
        Assert.Equal(StreamAccount.MaxPooled, _budget.Streams);
        ForEach(StreamAccount.KeptSeconds, _ => account.Tick());
        Assert.Equal(0, _budget.Streams);
    }

    [Fact]
    public void Stream_IsForgotten_UnlessItsRequestRuns()
    {
        using var account = Open(30);
        ForEach(20, account.OnStarted);
        ForEach(5, account.OnAnswered);

        ForEach(3 * StreamAccount.KeptSeconds, _ => account.Tick());

        Assert.Equal(15, _budget.Streams);
    }

    [Fact]
    public void Connection_MustClose_OnlyIfItGrowsBeyondTheBudgetAndItsFreeStreams()
    {
        using (StreamAccount first = Open(200), small = Open(Http2Budget.FreeStreams), late = Open(Http2Budget.FreeStreams + 1))
        {
            first.OnInputEnded(0);
            first.OnAnswered(0);
            first.OnOpened(200);

            Assert.Equal((false, false, true), (first.MustClose, small.MustClose, late.MustClose));
        }

        Assert.Equal(0, _budget.Streams);
    }

    private static byte[] Frame(Random random, byte type, byte flags, int id)
    {
        var payload = new byte[random.Next(2) * random.Next(600)];
        random.NextBytes(payload);
        return [0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, (byte)(id >> 8), (byte)id, .. payload];
    }

    private static void ForEach(int count, Action<int> action) => Enumerable.Range(0, count).ToList().ForEach(action);

    private StreamAccount Open(int streams)
    {
        var account = new StreamAccount(_budget);
        ForEach(streams, account.OnOpened);
        return account;
    }
}
