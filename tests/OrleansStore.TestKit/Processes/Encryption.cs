using System.Net;
using System.Security.Cryptography;
using System.Text.Json;

namespace OrleansStore.TestKit.Processes;

/// <summary>An operator's steps for encryption at rest.</summary>
internal static class Encryption
{
    /// <summary>Writes a new master key, above the keys that the file already has.</summary>
    public static void WriteKey(string path)
    {
        var older = File.Exists(path) ? File.ReadAllText(path) : string.Empty;
        File.WriteAllText($"{path}.new", $"{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}\n{older}");
        File.Move($"{path}.new", path, overwrite: true);
    }

    /// <summary>Adds a data key, and returns its id.</summary>
    public static async Task<int> RotateAsync(StoreClient client)
    {
        var answer = await client.SendAsync("POST", "/v1/encryption/rotate");
        Assert.True(answer.Status == HttpStatusCode.OK, answer.ToString());
        return NewestKeyOf(JsonSerializer.Deserialize<JsonElement>(answer.Body));
    }

    /// <summary>Waits until one data key encrypts everything, and returns its id.</summary>
    public static async Task<int> AwaitEncryptedAsync(StoreClient client)
    {
        JsonElement status = default;
        await Until.TrueAsync(
            $"{client.Address} has encrypted all its data",
            async () => await client.TrySendAsync("GET", "/v1/encryption") is { Status: HttpStatusCode.OK } answer
                && (status = JsonSerializer.Deserialize<JsonElement>(answer.Body)).GetProperty("state").GetString() == "encrypted",
            seconds: 120);
        return NewestKeyOf(status);
    }

    /// <summary>Counts the texts that occur in a file of a folder, whose process has ended.</summary>
    public static int CountFound(string folder, params byte[][] texts)
    {
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Select(File.ReadAllBytes).ToList();
        return texts.Count(text => files.Exists(content => content.AsSpan().IndexOf(text) >= 0));
    }

    private static int NewestKeyOf(JsonElement status) => status.GetProperty("keys").EnumerateArray().Last().GetProperty("id").GetInt32();
}
