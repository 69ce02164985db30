using System.Net;
using System.Reflection;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Archive.Targets;
using OrleansStore.Silo.Backups;
using OrleansStore.Storage.Files;

namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class S3BackupTargetTests
{
    [Fact]
    public async Task Upload_HasTheChecksumThatObjectLockRequires()
    {
        using var client = new RecordingClient();

        await new S3BackupTarget("backups", "", () => client).WriteAsync("name", "abc"u8.ToArray(), default);

        Assert.Equal("kAFQmDzST7DWlj99KOF/cg==", client.Digest);
    }

    [Fact]
    public void AssemblyForRoles_IsDeployed() => Assert.NotEmpty(Assembly.Load("AWSSDK.SecurityToken").GetExportedTypes());

    [Fact]
    public Task AnyExceptionOfTheSdk_IsAFailureOfTheTarget() => Assert.ThrowsAsync<IOException>(
        () => new S3BackupTarget("backups", "", static () => throw new InvalidOperationException()).DeleteAsync("name", default));

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, true), InlineData(HttpStatusCode.ServiceUnavailable, false), InlineData(HttpStatusCode.BadRequest, false)]
    public async Task OnlyARefusal_IsFinal(HttpStatusCode status, bool isRefusal)
    {
        var target = new S3BackupTarget("backups", "", () => throw new AmazonS3Exception("No.") { StatusCode = status });

        Assert.Equal(isRefusal, await Assert.ThrowsAnyAsync<IOException>(() => target.ReadAsync("name", new byte[1], default)) is TargetRefusedException);
    }

    [Theory, InlineData(""), InlineData("<html><body>Please wait.</body></html>"), InlineData("<ListBucketResult><Name>backups</Name>")]
    public async Task AnswerThatIsNoList_IsAFailedCall(string body)
    {
        await using var service = ScriptedServer.Answering(ScriptedReply.Of(200, body));

        await Assert.ThrowsAsync<IOException>(() => TargetAt(service).ListPageAsync("chunks", after: null, token: null, default));
    }

    [Theory]
    [InlineData(403, "QuotaExceeded", "", true), InlineData(400, "XMinioAdminBucketQuotaExceeded", "", true), InlineData(507, "XMinioStorageFull", "", true)]
    [InlineData(403, "AccessDenied", "Bucket size quota is reached", true), InlineData(403, "AccessDenied", "Access Denied", false)]
    public async Task FullBucket_IsRecognized(int status, string code, string message, bool isFull)
    {
        await using var service = ScriptedServer.Answering(ErrorOf(status, code, message));

        var failure = await Assert.ThrowsAnyAsync<IOException>(() => TargetAt(service).WriteAsync("name", ReadOnlyMemory<byte>.Empty, default));

        Assert.Equal(isFull, failure is DiskFullException);
    }

    [Theory, InlineData("NoSuchKey", true), InlineData("NoSuchBucket", false)]
    public async Task DeletionOfAMissingObject_IsDone(string code, bool isDone)
    {
        await using var service = ScriptedServer.Answering(ErrorOf(404, code, "It does not exist."));

        Assert.Equal(isDone, await Record.ExceptionAsync(() => TargetAt(service).DeleteAsync("name", default)) is null);
    }

    private static ScriptedReply ErrorOf(int status, string code, string message) =>
        ScriptedReply.Of(status, $"<Error><Code>{code}</Code><Message>{message}</Message></Error>");

    private static S3BackupTarget TargetAt(ScriptedServer service) =>
        new("backups", "", () => new AmazonS3Client("test", "test", S3BackupTarget.Configure(service.Address)));

    private sealed class RecordingClient() : AmazonS3Client("test", "test", S3BackupTarget.Configure(new Uri("http://127.0.0.1:1")))
    {
        public string? Digest { get; private set; }

        public override Task<PutObjectResponse> PutObjectAsync(PutObjectRequest request, CancellationToken cancellationToken = default)
        {
            Digest = request.MD5Digest;
            return Task.FromResult(new PutObjectResponse());
        }
    }
}
