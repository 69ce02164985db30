using System.Security.Cryptography;
using OrleansStore.S3.Tests.Support;
using OrleansStore.TestKit.Processes;

namespace OrleansStore.S3.Tests.Clients;

/// <summary>Each client copies a tree up and down through one of three processes on Orleans. During its second round trip another process is killed.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Long")]
public sealed class RoundTripTests
{
    private const string Tree = """
        mkdir -p 'up/a/x y' down; : > up/a/empty; echo one > up/a-b; echo two > 'up/a/x y/ü+.txt'
        head -c 40000000 /dev/urandom > up/large; for i in $(seq 20); do head -c $((i * 3000)) /dev/urandom > up/a/$i; done
        """;

    [ProgramFact("bash", "aws")]
    public Task AwsCli() => RunAsync("""
        # Older releases of the AWS CLI ignore the variable, and would call Amazon.
        aws() { command aws --endpoint-url "${AWS_ENDPOINT_URL:?}" "$@"; }
        aws configure set s3.addressing_style path
        aws s3 sync --quiet up s3://$BUCKET/t
        aws s3 mv --quiet s3://$BUCKET/t/large s3://$BUCKET/moved; aws s3 cp --quiet s3://$BUCKET/moved s3://$BUCKET/t/large
        aws s3 sync --quiet s3://$BUCKET/t down
        aws s3 rb --force s3://$BUCKET
        """);

    [BotoFact]
    public Task Boto3() => RunAsync("""
        python3 - <<'END'
        import boto3, os, pathlib
        bucket = boto3.resource('s3', config=boto3.session.Config(s3={'addressing_style': 'path'})).Bucket(os.environ['BUCKET'])
        for path in filter(pathlib.Path.is_file, pathlib.Path('up').rglob('*')):
            bucket.upload_file(str(path), str(path.relative_to('up')))
        for item in bucket.objects.all():
            pathlib.Path('down', item.key).parent.mkdir(parents=True, exist_ok=True)
            bucket.download_file(item.key, f'down/{item.key}')
        bucket.objects.delete()
        bucket.delete()
        END
        """);

    [ProgramFact("bash", "rclone")]
    public Task Rclone() => RunAsync("""
        export RCLONE_CONFIG_STORE_TYPE=s3 RCLONE_S3_PROVIDER=Other RCLONE_S3_ENDPOINT=$AWS_ENDPOINT_URL RCLONE_S3_UPLOAD_CUTOFF=10M
        export RCLONE_S3_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY
        rclone sync up store:$BUCKET
        touch -d 2020-01-01 up/a-b up/large; rclone sync up store:$BUCKET
        rclone check up store:$BUCKET
        rclone sync store:$BUCKET down; test "$(date -r down/large +%Y)" = 2020
        rclone purge store:$BUCKET
        """);

    [ProgramFact("bash", "restic")]
    public Task Restic() => RunAsync("""
        export RESTIC_REPOSITORY=s3:$AWS_ENDPOINT_URL/$BUCKET RESTIC_PASSWORD=test
        restic init; (cd up; restic backup .)
        restic check --read-data
        restic restore latest --target down
        restic forget --prune latest
        """);

    [ProgramFact("bash", "s3cmd")]
    public Task S3cmd() => RunAsync("""
        host=${AWS_ENDPOINT_URL#http://}
        printf '[default]\nhost_base = %s\nhost_bucket = %s\nuse_https = False\n' $host $host > .s3cfg
        printf 'access_key = %s\nsecret_key = %s\n' $AWS_ACCESS_KEY_ID $AWS_SECRET_ACCESS_KEY >> .s3cfg
        s3cmd sync up/ s3://$BUCKET/t/
        s3cmd mv s3://$BUCKET/t/a-b s3://$BUCKET/moved; s3cmd cp s3://$BUCKET/moved s3://$BUCKET/t/a-b
        s3cmd sync s3://$BUCKET/t/ down/
        s3cmd rb --recursive --force s3://$BUCKET
        """);

    [LinuxFact]
    public Task DotNetSdk() => RunAsync(async (endpoint, bucket) =>
    {
        using var s3 = S3Fixture.Connect(endpoint, S3Fixture.KeyId, S3Fixture.Secret, retries: 2);
        for (var size = 1; size < 40_000_000; size *= 2)
        {
            await s3.PutObjectAsync(new() { BucketName = bucket, Key = $"{size}", InputStream = new MemoryStream(S3Fixture.Bytes(size)) });
            using var response = await s3.GetObjectAsync(bucket, $"{size}");
            Assert.Equal(SHA256.HashData(S3Fixture.Bytes(size)), await SHA256.HashDataAsync(response.ResponseStream));
        }
    });

    private static Task RunAsync(string script) => RunAsync(async (endpoint, bucket) =>
    {
        var (code, output) = await Shell.RunAsync(
            $"{Tree}\n{script}\ndiff -r up down",
            ("BUCKET", bucket),
            ("AWS_ENDPOINT_URL", endpoint),
            ("AWS_ACCESS_KEY_ID", S3Fixture.KeyId),
            ("AWS_SECRET_ACCESS_KEY", S3Fixture.Secret),
            ("AWS_DEFAULT_REGION", "us-east-1"));
        Assert.True(code == 0, output);
    });

    private static async Task RunAsync(Func<string, string, Task> roundTrip)
    {
        using var folder = new TestFolder();
        var port = FreePorts.Take(12);
        await using SiloRun first = Start(0), second = Start(1), third = Start(2);
        await Task.WhenAll(first.ReadyAsync(1), second.ReadyAsync(1), third.ReadyAsync(1));
        var endpoint = $"http://127.0.0.1:{port + 9}";
        Assert.Contains($"s3: dc0 {endpoint}", first.Output, StringComparison.Ordinal);
        using var s3 = S3Fixture.Connect(endpoint, S3Fixture.KeyId, S3Fixture.Secret, retries: 2);
        await Task.WhenAll(s3.PutBucketAsync("healthy"), s3.PutBucketAsync("killed"));
        await roundTrip(endpoint, "healthy");

        var running = roundTrip(endpoint, "killed");
        await Until.TrueAsync("the client has written an object", async () =>
            running.IsCompleted || (await s3.ListObjectsV2Async(new() { BucketName = "killed" })).KeyCount > 0);
        var wasRunning = !running.IsCompleted;
        await third.KillAsync();
        await running;
        Assert.True(wasRunning, "The round trip ended before the datacenter was killed.");

        SiloRun Start(int number)
        {
            var remotes = string.Join(',', Enumerable.Range(0, 3).Where(other => other != number).Select(other => $"dc{other}=127.0.0.1:{port + other}"));
            return new SiloRun(
                folder.Path,
                $"--datacenter dc{number} --remotes {remotes} --gateway-port {port + number} --silo-port {port + 3 + number} "
                    + $"--http 127.0.0.1:{port + 6 + number} --s3 127.0.0.1:{port + 9 + number} --buckets 8",
                ("ORLEANSSTORE__S3KEY", $"{S3Fixture.KeyId}:{S3Fixture.Secret}"));
        }
    }
}
