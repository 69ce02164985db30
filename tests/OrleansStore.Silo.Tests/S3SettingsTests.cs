namespace OrleansStore.Silo.Tests;

[Trait("Category", "Unit")]
public sealed class S3SettingsTests
{
    [Fact]
    public void S3_IsOffByDefault() => Assert.All(Reading.Settings("").Datacenters, datacenter => Assert.Null(datacenter.S3));

    [Fact]
    public void ThreeDatacenters_GetAdjacentPorts_AndTheKeyFromTheEnvironment()
    {
        var settings = Reading.Settings("--s3 127.0.0.1:9000", new() { ["ORLEANSSTORE__S3KEY"] = "id:top/secret:photos" });

        Assert.Equal("9000 9001 9002", string.Join(' ', settings.Datacenters.Select(datacenter => datacenter.S3!.Address.Port)));
        Assert.Equal(new("id", "top/secret", "photos"), settings.Datacenters[2].S3!.RootKey);
        Assert.DoesNotContain("top/secret", settings.Datacenters[2].S3!.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Domains_AreAList() =>
        Assert.Equal(["s3.test", "store"], Reading.Settings("--s3 127.0.0.1:9000 --s3-domain s3.test,store").Datacenters[2].S3!.Domains);

    [Theory]
    [InlineData("--s3-domain s3.test", "--s3-domain needs --s3 ADDRESS:PORT")]
    [InlineData("--s3 127.0.0.1:9000 --s3-domain s3.test:9000", "--s3-domain is not valid")]
    [InlineData("--s3 127.0.0.1:9000 --s3-domain *.s3.test", "--s3-domain is not valid")]
    [InlineData("--s3-public-buckets photos", "--s3-public-buckets needs --s3 ADDRESS:PORT")]
    [InlineData("--s3 127.0.0.1:9000 --s3-public-buckets *-site", "--s3-public-buckets is not valid")]
    [InlineData("--s3 9000", "--s3 9000 is not valid")]
    [InlineData("--s3 127.0.0.1:65534", "the first of 3 ports")]
    [InlineData("--s3 127.0.0.1:5099", "needs the port 5101, on which dc1 serves HTTP")]
    [InlineData("--s3-key id:hunter2", "--s3-key needs --s3 ADDRESS:PORT")]
    [InlineData("--s3 127.0.0.1:9000 --s3-key hunter2", "--s3-key is not valid")]
    [InlineData("--s3 127.0.0.1:9000 --s3-key a/b:hunter2", "--s3-key is not valid")]
    [InlineData("--s3 127.0.0.1:9000 --s3-key id:hunter2:a:b", "--s3-key is not valid")]
    [InlineData("--s3 127.0.0.1:9000 --s3-key id:hunter2:", "--s3-key is not valid")]
    public void Mistake_IsReported_WithoutTheSecret(string arguments, string expected)
    {
        var complaint = Reading.Complaint(arguments);

        Assert.Contains(expected, complaint, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", complaint, StringComparison.Ordinal);
    }
}
