using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json;

namespace OrleansStore.Grains.Tests.Backups;

/// <summary>Clients that move money between accounts in all buckets. Each transfer also writes a receipt, whose value is the amount.</summary>
internal sealed class TransferLoad : IAsyncDisposable
{
    private const int Writers = 6;
    private const int Accounts = 500;

    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly Task _writing;
    private volatile bool _isStopped;

    public TransferLoad(IReadOnlyList<StoreClient> clients) =>
        _writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => WriteAsync(writer, clients[writer % clients.Count])));

    /// <summary>The receipts of the transfers that were acknowledged so far.</summary>
    public string[] Acknowledged => [.. _acknowledged];

    /// <summary>Checks that a store has some receipts, that its accounts add up to zero, and that the money moved is exactly that of its receipts.</summary>
    public static async Task VerifyAsync(StoreClient store, string[] receipts)
    {
        var found = await ScanAsync(store, "receipt-");
        var (debits, credits) = (await ScanAsync(store, "from-"), await ScanAsync(store, "to-"));
        Assert.Empty(receipts.Except(found.Keys));
        Assert.Equal(0, debits.Values.Sum() + credits.Values.Sum());
        Assert.Equal(found.Values.Sum(), credits.Values.Sum());
    }

    public Task MoreAsync(int transfers)
    {
        var wanted = _acknowledged.Count + transfers;
        return Until.TrueAsync($"{transfers} more transfers are acknowledged", () => _acknowledged.Count >= wanted, seconds: 180);
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await _writing;
    }

    private static async Task<Dictionary<string, long>> ScanAsync(StoreClient store, string prefix)
    {
        Dictionary<string, long> values = [];
        for (var cursor = string.Empty; cursor is not null;)
        {
            var answer = await store.SendAsync("GET", $"/v1/kv?prefix={prefix}&values=true&limit=1000{cursor}");
            Assert.True(answer.Status == HttpStatusCode.OK, answer.ToString());
            using var page = JsonDocument.Parse(answer.Body);
            foreach (var item in page.RootElement.GetProperty("items").EnumerateArray())
            {
                values.Add(item.GetProperty("key").GetString()!, long.Parse(item.GetProperty("value").GetBytesFromBase64(), CultureInfo.InvariantCulture));
            }

            cursor = page.RootElement.GetProperty("next").GetString() is { } next ? $"&cursor={next}" : null;
        }

        return values;
    }

    private async Task WriteAsync(int writer, StoreClient client)
    {
        var random = new Random(writer);
        for (var number = 0; !_isStopped; number++)
        {
            var (receipt, amount) = ($"receipt-{writer}-{number}", 1 + random.Next(100));
            var body = JsonSerializer.Serialize(new
            {
                then = new object[]
                {
                    new { increment = new { key = $"from-{random.Next(Accounts)}", by = -amount } },
                    new { increment = new { key = $"to-{random.Next(Accounts)}", by = amount } },
                    new { put = new { key = receipt, text = $"{amount}" } },
                },
            });
            if (await client.TrySendAsync("POST", "/v1/txn", body, ("Content-Type", "application/json")) is { Status: HttpStatusCode.OK })
            {
                _acknowledged.Enqueue(receipt);
            }
            else
            {
                await Task.Delay(100);
            }
        }
    }
}
