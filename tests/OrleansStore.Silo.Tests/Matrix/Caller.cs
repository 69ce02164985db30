using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using OrleansStore.Silo.Hosting;

namespace OrleansStore.Silo.Tests.Matrix;

/// <summary>The credentials of a caller. It presents <paramref name="AccessToken"/> to manage users, and <paramref name="Token"/> otherwise.</summary>
internal sealed record Account(string Token, string S3KeyId, string S3Secret, string AccessToken);

/// <summary>Calls the fronts of one datacenter, without retries. An error response throws <see cref="RefusedException"/>.</summary>
internal sealed class Caller(HttpClient http, DatacenterHost host, Account account)
{
    // No test may look for credentials or settings outside this machine.
    static Caller() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");

    public Caller ForAccess => With(account.AccessToken);

    public Caller With(string token) => new(http, host, account with { Token = token });

    public Task<Reply> RestAsync(string method, string path, object? body = null) =>
        SendAsync(method, $"{host.Address}/v1/{path}", $"Bearer {account.Token}", body);

    public Task<Reply> AppAsync(string method, string path, object? body = null) => RestAsync(method, $"keyspaces/{MatrixStore.App}/{path}", body);

    public Task<Reply> EtcdAsync(string path, object body) => SendAsync("POST", $"{AddressOf("etcd")}/v3/{path}", account.Token, body);

    public Task<Reply> ConsulAsync(string method, string path, object? body = null) =>
        SendAsync(method, $"{AddressOf("consul")}/v1/{path}", $"Bearer {account.Token}", body);

    public async Task<T> S3Async<T>(Func<AmazonS3Client, Task<T>> call)
    {
        using var client = new AmazonS3Client(
            new BasicAWSCredentials(account.S3KeyId, account.S3Secret),
            new AmazonS3Config { ServiceURL = AddressOf("s3"), AuthenticationRegion = "us-east-1", ForcePathStyle = true, MaxErrorRetry = 0 });
        try
        {
            return await call(client);
        }
        catch (AmazonS3Exception refusal)
        {
            throw new RefusedException((int)refusal.StatusCode, $"{refusal.ErrorCode}: {refusal.Message}");
        }
    }

    public async Task<bool> MayStopAsync() =>
        await RefusedException.OfAsync(SendAsync("GET", $"{host.Address}/health/ok-to-stop", $"Bearer {account.Token}", body: null)) is null;

    /// <summary>Runs a backup or a restore to its successful end.</summary>
    public async Task<Reply> OperateAsync(string path, object? body = null)
    {
        var operation = await RestAsync("POST", path, body);
        await Until.TrueAsync(
            $"POST {path} has ended", async () => (operation = await RestAsync("GET", $"backup-operations/{operation["id"]}"))["state"] != "running");
        Assert.True(operation["state"] == "succeeded", operation.Text);
        return operation;
    }

    private string AddressOf(string protocol) => host.FrontAddresses.Single(front => front.Protocol == protocol).Address;

    private async Task<Reply> SendAsync(string method, string url, string authorization, object? body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), url);
        request.Content = body is null ? null : new StringContent(body as string ?? JsonSerializer.Serialize(body));
        request.Headers.TryAddWithoutValidation("Authorization", authorization);
        request.Headers.Add("OrleansStore-Timeout", "60000");
        using var response = await http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? new Reply(text) : throw new RefusedException((int)response.StatusCode, text);
    }
}

/// <summary>The body of a successful response.</summary>
internal sealed record Reply(string Text)
{
    public JsonNode Json => JsonNode.Parse(Text)!;

    public string this[string member] => Json[member]?.ToString() ?? throw new KeyNotFoundException($"{Text} lacks the member {member}.");
}

/// <summary>An error response of any front.</summary>
internal sealed class RefusedException(int status, string text) : Exception($"{status} {text}")
{
    public int Status => status;

    /// <summary>Returns the refusal of a call, or null if it succeeds.</summary>
    public static async Task<RefusedException?> OfAsync(Task call)
    {
        try
        {
            await call;
            return null;
        }
        catch (RefusedException refusal)
        {
            return refusal;
        }
    }
}
