using System.Text;
using System.Text.Json;
using OrleansStore.Contract;

namespace OrleansStore.Http.Tests;

/// <summary>The rules of the JSON contract: requests are strict, and answers are tolerant.</summary>
[Trait("Category", "Unit")]
public sealed class ContractTests
{
    private const string Lease = "00000000000000000000000000000001";

    [Fact]
    public void EveryBody_HasGeneratedMetadata()
    {
        var bodies = typeof(ContractJson).Assembly.GetTypes().Where(static type => !type.IsAbstract && !type.IsGenericType)
            .Where(static type => ((string[])["Body", "Answer", "Entry"]).Any(suffix => type.Name.EndsWith(suffix, StringComparison.Ordinal))).ToList();

        Assert.Contains(typeof(StatusAnswer), bodies);
        Assert.All(bodies, static type => Assert.NotEmpty(ContractJson.Options.GetTypeInfo(type).Properties));
    }

    [Theory]
    [InlineData("""{"lease":"1"}""", "", "'lease' is unknown. Use ttl, wait, queue, permits, value, text.")]
    [InlineData("""{"Ttl":"1s"}""", "", "'Ttl' is unknown")]
    [InlineData("""{"ttl":"1s","ttl":"1s"}""", "/ttl", "given twice")]
    [InlineData("""{"ttl":30}""", "/ttl", "must be a string")]
    [InlineData("""{"ttl":null}""", "/ttl", "must be a string")]
    [InlineData("""{"wait":"soon"}""", "/wait", "must be a duration")]
    [InlineData("""{"queue":"true"}""", "/queue", "true or false")]
    [InlineData("""{"permits":1.5}""", "/permits", "whole number")]
    [InlineData("""{"permits":4294967297}""", "/permits", "whole number")]
    [InlineData("""{"value":"?"}""", "/value", "not base64")]
    [InlineData("""{"text":"\ud800"}""", "/text", "surrogate")]
    [InlineData("{} {}", "", "not JSON")]
    [InlineData("null", "", "must be an object")]
    public void LockRequest_IsRefused_WithPlaceAndReason(string body, string place, string reason) => AssertRefused<AcquireLockBody>(body, place, reason);

    [Theory]
    [InlineData("{}", "", "'leases' is missing")]
    [InlineData("""{"leases":"a"}""", "/leases", "must be an array")]
    [InlineData($$"""{"leases":["{{Lease}}",null]}""", "/leases/1", "must be a string")]
    [InlineData($$"""{"leases":["{{Lease}}","1"]}""", "/leases/1", "lease id is invalid")]
    public void KeepAlives_AreRefused_WithPlaceAndReason(string body, string place, string reason) => AssertRefused<KeepAlivesBody>(body, place, reason);

    [Theory]
    [InlineData("""{"primary":null}""", "/primary", "must be a string")]
    [InlineData("""{"buckets":1,"quotaBytes":0,"witness":"a"}""", "/quotaBytes", "above zero")]
    [InlineData("""{"quotaRequests":-1}""", "/quotaRequests", "whole number")]
    [InlineData("""{"history":"0s"}""", "/history", "above zero")]
    [InlineData("""{"acknowledge":"all"}""", "/acknowledge", "quorum or all-sync")]
    [InlineData("""{"synchronous":["a",1]}""", "/synchronous/1", "must be a string")]
    public void KeyspaceSettings_AreRefused_WithPlaceAndReason(string body, string place, string reason) => AssertRefused<KeyspaceBody>(body, place, reason);

    [Fact]
    public void KeyspaceSettings_AreKeptIfMissing_AndResetIfNull()
    {
        var body = StrictBody.Read<KeyspaceBody>(
            [0xEF, 0xBB, 0xBF, .. """{"synchronous":null,"witness":null,"acknowledge":null,"history":null,"quotaBytes":null,"defaultTtl":"1m"}"""u8]);

        var expected = new KeyspacePolicy
        {
            Synchronous = [],
            Witness = "",
            Acknowledge = Acknowledgement.Quorum,
            History = TimeSpan.Zero,
            QuotaBytes = 0,
            DefaultTimeToLive = TimeSpan.FromMinutes(1),
        };
        Assert.Equal(expected, body.ToPolicy());
        Assert.Equal(new KeyspacePolicy(), StrictBody.Read<KeyspaceBody>([]).ToPolicy());
    }

    [Fact]
    public void Answer_MayHaveUnknownMembers_AndLackOptionalOnes()
    {
        var status = ContractJson.Read<StatusAnswer>(
            """{"later":[{"a":1}],"datacenter":"dc1","storeId":null,"epoch":1,"datacenters":[],"links":[],"buckets":[]}"""u8);

        Assert.Equal(("dc1", null, null), (status.Datacenter, status.Ready, status.Reasons));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("""{"items":[]}""")]
    [InlineData("""{"items":null,"next":null}""")]
    [InlineData("""{"items":[null],"next":null}""")]
    [InlineData("""{"items":[{"lease":null,"ttl":"1s"}],"next":null}""")]
    public void Answer_IsRefused_WithoutARequiredMember(string body) =>
        Assert.ThrowsAny<JsonException>(() => ContractJson.Read<PageAnswer<LeaseAnswer>>(Encoding.UTF8.GetBytes(body)));

    private static void AssertRefused<T>(string body, string place, string reason)
    {
        var mistake = Assert.Throws<MalformedJsonException>(() => StrictBody.Read<T>(Encoding.UTF8.GetBytes(body)));
        Assert.Equal(place, mistake.Pointer);
        Assert.Contains(reason, mistake.Message, StringComparison.Ordinal);
    }
}
