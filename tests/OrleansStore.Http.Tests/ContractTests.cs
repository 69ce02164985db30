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
    [InlineData("""{"ttl":null,"ttl":"1s"}""", "/ttl", "given twice")]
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
    [InlineData("""{"primary":1}""", "/primary", "must be a string")]
    [InlineData("""{"buckets":1,"quotaBytes":0,"witness":"a"}""", "/quotaBytes", "above zero")]
    [InlineData("""{"splitBytes":0}""", "/splitBytes", "turn automatic splitting off")]
    [InlineData("""{"splitBytes":"much"}""", "/splitBytes", "such as 500MB")]
    [InlineData("""{"inlineBytes":"3GB"}""", "/inlineBytes", "such as 500MB")]
    [InlineData("""{"quotaRequests":-1}""", "/quotaRequests", "whole number")]
    [InlineData("""{"history":"0s"}""", "/history", "above zero")]
    [InlineData("""{"acknowledge":"all"}""", "/acknowledge", "quorum or all-sync")]
    [InlineData("""{"reads":"nearest"}""", "/reads", "leader or local")]
    [InlineData("""{"synchronous":["a",1]}""", "/synchronous/1", "must be a string")]
    public void KeyspaceSettings_AreRefused_WithPlaceAndReason(string body, string place, string reason) => AssertRefused<KeyspaceBody>(body, place, reason);

    [Theory]
    [InlineData("""{"rights":["read"]}""", "/rights/0", "monitor, operate, backup, impersonate, admin")]
    [InlineData("""{"rules":[{"prefix":"a","rights":["read","Write"]}]}""", "/rules/0/rights/1", "read, write, lock")]
    [InlineData("""{"rules":[{"prefix":"a","rights":"read"}]}""", "/rules/0/rights", "must be an array")]
    [InlineData("""{"rules":[{"prefix":"a"}]}""", "/rules/0", "'rights' is missing")]
    [InlineData("""{"rules":[{"prefix":"a","rights":["read"]},{"rights":["read"]}]}""", "/rules/1", "either 'prefix' or 'prefixBase64'")]
    [InlineData("""{"rules":[{"prefix":"a","prefixBase64":"YQ==","rights":["read"]}]}""", "/rules/0", "either 'prefix' or 'prefixBase64'")]
    [InlineData("""{"rules":[{"prefixBase64":"a/","rights":["read"]}]}""", "/rules/0/prefixBase64", "not base64")]
    [InlineData("""{"rules":[{"prefix":null,"rights":["read"]}]}""", "/rules/0", "either 'prefix' or 'prefixBase64'")]
    [InlineData("""{"rules":[{"prefix":"a","rights":["read"],"deny":true}]}""", "/rules/0", "'deny' is unknown")]
    [InlineData("""{"rules":[null]}""", "/rules/0", "must be an object")]
    public void Role_IsRefused_WithPlaceAndReason(string body, string place, string reason)
    {
        var mistake = Assert.Throws<MalformedJsonException>(() => StrictBody.Read<RoleBody>(Encoding.UTF8.GetBytes(body)).ToRole("r"));
        Assert.Equal(place, mistake.Pointer);
        Assert.Contains(reason, mistake.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Role_SurvivesTheRoundTrip_WithAnyPrefix()
    {
        var random = new Random(28);
        for (var i = 0; i < 500; i++)
        {
            var prefix = random.GetItems<byte>([0, (byte)'a', (byte)'%', (byte)'"', 0xC3, 0xA4, 0xED, 0xA0, 0xFF], random.Next(4));
            var role = new AccessRole("r") { Rights = (StoreRights)random.Next(32), Rules = [new("*", prefix, (KeyRights)random.Next(1, 8))] };

            var received = StrictBody.Read<RoleBody>(ContractJson.Write(RoleBody.Of(role))).ToRole("r");
            var returned = ContractJson.Read<RoleAnswer>(ContractJson.Write(RoleAnswer.Of(received))).ToRole();

            Assert.Equal((role.Rights, role.Rules[0]), (returned.Rights, Assert.Single(returned.Rules)));
        }
    }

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
    public void KeyspaceSizes_MayHaveUnits() => Assert.Equal(
        new KeyspacePolicy { SplitBytes = 500_000_000, InlineBytes = 4096, QuotaBytes = 7 },
        StrictBody.Read<KeyspaceBody>("""{"splitBytes":"500MB","inlineBytes":"4KiB","quotaBytes":7}"""u8).ToPolicy());

    [Fact]
    public void Answer_MayHaveUnknownMembers_AndLackOptionalOnes()
    {
        var status = ContractJson.Read<StatusAnswer>(
            """{"later":[{"a":1}],"datacenter":"dc1","storeId":null,"epoch":1,"datacenters":[],"links":[],"buckets":[],"ready":true,"reasons":[]}"""u8);

        Assert.Equal(("dc1", null, null), (status.Datacenter, status.Engine, status.Silo));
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
