using System.Net;
using System.Reflection;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansStore.Archive.Targets;
using OrleansStore.Silo.Backups;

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

    private sealed class RecordingClient() : AmazonS3Client("test", "test", S3BackupTarget.Configure(new Uri("http://127.0.0.1:1"), region: null))
    {
        public string? Digest { get; private set; }

        public override Task<PutObjectResponse> PutObjectAsync(PutObjectRequest request, CancellationToken cancellationToken = default)
        {
            Digest = request.MD5Digest;
            return Task.FromResult(new PutObjectResponse());
        }
    }
}
