using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansStore.Integration;

/// <summary>This release opens the data folders of all earlier ones and finds every byte.</summary>
[Trait("Category", "Slow")]
public sealed class StoredDataTests : IDisposable
{
    // Of the 1,000 records that the default keyspace has in the data of every release.
    private const string ReleasedDigest = "858aca6fdcbabc0f8b50360b067f052b0d5451bcae8448c33ef1418f03961f86";

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // The second was written by the release that introduced the level, after `ostore upgrade finalize`; the first before there was anything to finalize.
    [LinuxTheory]
    [InlineData("data-2.tgz")]
    [InlineData("data-3.tgz")]
    public Task Data_OfEveryFormat_AreOpened(string archive) =>
        CompareAsync(Path.Combine(AppContext.BaseDirectory, "Golden", archive), 12, "d56aafa876e86cce2e3fbd130f54800313e2862bdc4c54ed13cc5fdc0b7c00f0");

    [ProgramFact, Trait("Category", "Slow")]
    public Task Data_OfTheFirstRelease_AreOpened() =>
        CompareAsync(Path.Combine(ReleasedData.Folder, "d2e03e6", "data-d2e03e6-three.tgz"), 1000, ReleasedDigest);

    [ProgramFact, Trait("Category", "Slow")]
    public Task Data_OfTheSecondRelease_AreOpened() =>
        CompareAsync(Path.Combine(ReleasedData.Folder, "aa8c726", "data-aa8c726-three.tgz"), 1000, ReleasedDigest, SecondReleaseContents.AssertPresentAsync);

    [ProgramFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public Task Data_OfTheSecondRelease_GetEncrypted_AndStayWhole() =>
        EncryptAndCompareAsync(Path.Combine(ReleasedData.Folder, "aa8c726", "data-aa8c726-three.tgz"), SecondReleaseContents.AssertPresentAsync);

    [ProgramFact, Trait("Category", "Slow"), Trait("Category", "Long")]
    public Task Data_OfTheFirstRelease_GetEncrypted_AndStayWhole() =>
        EncryptAndCompareAsync(Path.Combine(ReleasedData.Folder, "d2e03e6", "data-d2e03e6-three.tgz"));

    [ProgramFact]
    public async Task Export_OfTheFirstRelease_IsImported()
    {
        using var store = new ReleasedStore("d2e03e6");
        await store.ImportAsync(store.Embedded, AssertReleasedRecordsAsync);
    }

    internal static async Task AssertReleasedRecordsAsync(StoreClient client) => Assert.Equal(ReleasedDigest, Digest(await ReadAllAsync(client)));

    private async Task EncryptAndCompareAsync(string archive, Func<StoreClient, Task>? assertMore = null)
    {
        ReleasedData.Unpack(archive, _folder.Child("data"));
        Encryption.WriteKey(_folder.Child("master.key"));
        byte[][] samples;
        await using (var plain = Start(string.Empty))
        {
            using var client = new StoreClient((await plain.ReadyAsync(Cluster.Size))[0]);

            // Shorter or more uniform texts also occur in headers, or in ciphertext by chance.
            samples = [.. (await ReadAllAsync(client)).SelectMany(static record => (byte[][])[record.Key, record.Value])
                .Select(static text => text.Take(32).ToArray()).Where(static text => text.Distinct().Count() >= 7)];
            Assert.Equal(0, await plain.TerminateAsync());
        }

        Assert.InRange(Encryption.CountFound(_folder.Child("data"), samples), 500, int.MaxValue);
        await using (var encrypting = Start("--encryption-key-file master.key"))
        {
            foreach (var address in await encrypting.ReadyAsync(Cluster.Size))
            {
                using var client = new StoreClient(address);
                await Encryption.AwaitEncryptedAsync(client);
            }
        }

        Assert.Equal(0, Encryption.CountFound(_folder.Child("data"), samples));
        await using var encrypted = Start("--encryption-key-file master.key");
        using var reader = new StoreClient((await encrypted.ReadyAsync(Cluster.Size))[1]);
        await AssertReleasedRecordsAsync(reader);
        await (assertMore?.Invoke(reader) ?? Task.CompletedTask);

        SiloRun Start(string flags)
        {
            var port = FreePorts.Take(2 * Cluster.Size);
            return new SiloRun(_folder.Path, $"--http-port 0 --gateway-port {port} --silo-port {port + Cluster.Size} --data data {flags}");
        }
    }

    private async Task CompareAsync(string archive, int count, string digest, Func<StoreClient, Task>? assertMore = null)
    {
        ReleasedData.Unpack(archive, _folder.Child("data"));

        // The second start opens what the first one wrote, on the other engine and through another datacenter.
        for (var start = 0; start < 2; start++)
        {
            var port = FreePorts.Take(2 * Cluster.Size);
            var engine = start == 0 ? $"--gateway-port {port} --silo-port {port + Cluster.Size}" : $"--peer-port {port}";
            await using var run = new SiloRun(_folder.Path, $"--http-port 0 {engine} --data data");
            using var client = new StoreClient((await run.ReadyAsync(Cluster.Size))[start]);
            var records = await ReadAllAsync(client);

            Assert.Equal(count, records.Count);
            Assert.Equal(digest, Digest(records));
            await (assertMore?.Invoke(client) ?? Task.CompletedTask);
            Assert.Equal(0, await run.TerminateAsync());
        }
    }

    private static async Task<List<(byte[] Key, byte[] Value)>> ReadAllAsync(StoreClient client)
    {
        List<(byte[] Key, byte[] Value)> records = [];
        for (string? cursor = string.Empty; cursor is not null;)
        {
            var answer = await client.SendAsync(
                "GET", $"/v1/kv?limit=500&values=true{(cursor.Length > 0 ? $"&cursor={Uri.EscapeDataString(cursor)}" : string.Empty)}");
            Assert.Equal(HttpStatusCode.OK, answer.Status);
            using var page = JsonDocument.Parse(answer.Body);
            records.AddRange(
                page.RootElement.GetProperty("items")
                    .EnumerateArray()
                    .Select(item => (Unescape(item.GetProperty("key").GetString()!), item.GetProperty("value").GetBytesFromBase64())));
            cursor = page.RootElement.GetProperty("next").GetString();
        }

        return records;
    }

    private static string Digest(List<(byte[] Key, byte[] Value)> records)
    {
        records.Sort(static (one, other) => one.Key.AsSpan().SequenceCompareTo(other.Key));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (key, value) in records)
        {
            hash.AppendData(key);
            hash.AppendData([0]);
            hash.AppendData(value);
            hash.AppendData([1]);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>Decodes %XX; keys are bytes, and not always text.</summary>
    private static byte[] Unescape(string text)
    {
        var bytes = new List<byte>(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '%')
            {
                bytes.Add(byte.Parse(text.AsSpan(i + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
                i += 2;
            }
            else
            {
                bytes.AddRange(Encoding.UTF8.GetBytes(text, i, 1));
            }
        }

        return [.. bytes];
    }
}
