using OrleansStore.Http.Tests.Support;
using static OrleansStore.Http.Tests.Collections.TestCollection;

namespace OrleansStore.Http.Tests.Collections;

/// <summary>Every route that changes records maintains the indexes, or explains its refusal. A partition key puts a collection into one bucket.</summary>
[Trait("Category", "Integration")]
public sealed class DocumentWriteTests(HostFixture fixture) : IClassFixture<HostFixture>
{
    public static TheoryData<string, string?> BadDocuments => new()
    {
        { "not JSON", null },
        { "", null },
        { "[]", null },
        { $"{{\"a\":{new string('[', 64)}{new string(']', 64)}}}", null },
        { """{"Email":7}""", "email" },
        { """{"Email":"b","Age":"secret"}""", "team" },
    };

    [Theory, MemberData(nameof(BadDocuments))]
    public async Task BadDocument_IsRefusedByEveryRoute_AndNothingIsWritten(string document, string? index)
    {
        var users = await CreateAsync("invalid");
        await users.PutAsync("1", User("a"));
        var transaction = $$$"""{"then":[{"put":{{{users.PutOf("2", User("c"))}}}},{"put":{{{users.PutOf("1", document)}}}}]}""";

        foreach (var reply in new[] { await users.RecordAsync("PUT", "1", document), await users.PostAsync("txn", transaction) })
        {
            var refusal = reply.AssertProblem(422, "invalid-document").Json["refusal"]!;
            Assert.Equal((users.KeyOf("1"), index), ((string?)refusal["key"], (string?)refusal["index"]));
            Assert.Contains((string)refusal["reason"]!, reply.Member("detail"));
            Assert.DoesNotContain("secret", reply.Text);
        }

        Assert.Equal(User("a"), (await users.RecordAsync("GET", "1")).Text);
        await users.AssertHasAsync("1");
    }

    [Fact]
    public async Task Increment_CannotMakeADocument()
    {
        var users = await CreateAsync("counted");

        (await users.RecordAsync("PATCH", "1?increment=1")).AssertProblem(422, "invalid-document");

        Assert.Equal(404, (await users.RecordAsync("GET", "1")).Status);
    }

    [Theory, InlineData("unique"), InlineData("{unique}")]
    public async Task Duplicate_NamesItsHolder_AndStaysRejectedForItsId(string name)
    {
        var users = await CreateAsync(name);
        var retrying = users with { Headers = [("Idempotency-Key", $"second-{name}")] };
        await users.PutAsync("1", User("a"));

        var refused = (await retrying.RecordAsync("PUT", "2", User("A"))).AssertProblem(409, "duplicate-value");
        Ok(await users.RecordAsync("DELETE", "1"));

        Assert.Equal(
            $$"""{"key":"{{users.KeyOf("2")}}","index":"email","holder":"{{users.KeyOf("1")}}","id":"2","holderId":"1"}""",
            refused.Json["refusal"]!.ToJsonString());
        (await retrying.RecordAsync("PUT", "2", User("A"))).AssertProblem(409, "duplicate-value");
        var outcome = await users.PostAsync("outcomes", $$"""{"key":"{{users.KeyOf("2")}}","requestId":"second-{{name}}"}""");
        Assert.Equal(("rejected", "duplicate-value"), (outcome.Member("outcome"), outcome.Code));
        await users.PutAsync("2", User("A"));
        await users.AssertHasAsync("2");
    }

    [Theory, InlineData("swapped"), InlineData("{swapped}")]
    public async Task Transaction_MaySwapUniqueValues_ButNotShareOne(string name)
    {
        var users = await CreateAsync(name);

        Ok(await PutBothAsync("a", "b"));
        Ok(await PutBothAsync("b", "a"));
        (await PutBothAsync("c", "c")).AssertProblem(409, "duplicate-value");

        Assert.Equal(["2", "1"], IdsOf(await users.QueryAsync("""{"index":"email"}""")));
        await users.AssertHasAsync("1", "2");

        Task<TestReply> PutBothAsync(string first, string second) =>
            users.PostAsync("txn", $$$"""{"then":[{"put":{{{users.PutOf("1", User(first))}}}},{"put":{{{users.PutOf("2", User(second))}}}}]}""");
    }

    [Theory]
    [InlineData("batch", """{"Email":"taken"}""", "duplicate-value")]
    [InlineData("{batch}", """{"Email":"taken"}""", "duplicate-value")]
    [InlineData("bad-batch", "{", "invalid-document")]
    [InlineData("{bad-batch}", "{", "invalid-document")]
    public async Task Batch_BlamesOnlyTheRefusedDocument(string name, string document, string code)
    {
        var users = await CreateAsync(name);
        await users.PutAsync("holder", User("taken"));
        var ids = Enumerable.Range(10, 12).Select(static id => $"{id}").ToList();
        var puts = ids.Select(id => users.PutOf(id, User(id))).Append(users.PutOf("refused", document));

        var results = Ok(await users.PostAsync("batch/put", $$"""{"puts":[{{string.Join(',', puts)}}]}""")).Json["results"]!.AsArray();

        Assert.Equal((code, users.KeyOf("refused")), ((string?)results[^1]!["code"], (string?)results[^1]!["refusal"]?["key"]));
        foreach (var (id, result) in ids.Zip(results).Where(static pair => pair.Second!["outcome"] is null))
        {
            Assert.True((bool?)result!["skipped"], result.ToJsonString());
            Assert.Equal(201, (await users.RecordAsync("PUT", id, User(id))).Status);
        }

        await users.AssertHasAsync([.. ids, "holder"]);
    }

    [Theory, InlineData("ending"), InlineData("{ending}")]
    public async Task Expiry_TheEndOfALease_AndDeletionsOfRanges_FreeTheValues(string name)
    {
        var users = await CreateAsync(name);
        var lease = Ok(await users.PostAsync("leases", """{"ttl":"1h"}""")).Member("lease");
        await users.PutAsync($"leased?lease={lease}", User("a"));
        await users.PutAsync("prefix1", User("b"));
        await users.PutAsync("range1", User("c"));
        await users.AssertHasAsync("leased", "prefix1", "range1");
        Assert.Equal(lease, (string?)(await users.QueryAsync("""{"index":"email"}""")).Json["items"]![0]!["lease"]);
        await users.PutAsync("expiring?ttl=1ms", User("d"));

        Ok(await fixture.Host.SendAsync("DELETE", $"/v1/leases/{lease}"));
        Ok(await fixture.Host.SendAsync("DELETE", $"/v1/kv?prefix={users.KeyOf("prefix")}"));
        var range = name.StartsWith('{') ? $"\"prefix\":\"{users.KeyOf("range")}\"" : $"\"key\":\"{users.KeyOf("range1")}\"";
        Ok(await users.PostAsync("txn", $$$"""{"then":[{"delete":{ {{{range}}} }}]}"""));
        await Until.TrueAsync("all documents are gone", async () =>
            (await fixture.Host.GetAsync($"/v1/count?prefix={users.KeyOf("")}")).Member("count") == "0");

        await users.AssertHasAsync();
        await Task.WhenAll("abcd".Select(email => users.PutAsync($"{email}", User($"{email}"))));
        await users.AssertHasAsync("a", "b", "c", "d");
    }

    [Fact]
    public async Task DeletionOfTheWholePrefix_EndsTheCollection()
    {
        var users = await CreateAsync("gone");
        await users.PutAsync("1", User("a"));

        Assert.Equal("2", Ok(await fixture.Host.SendAsync("DELETE", "/v1/kv?prefix=gone/")).Member("deleted"));

        (await users.SendAsync("GET", "")).AssertProblem(404, "not-found");
        await users.CreateAsync();
        await users.PutAsync("2", User("a"));
        await users.AssertHasAsync("2");
    }

    [Fact]
    public async Task Schema_CanBePutAsARecord_OnlyIfItIsValid_AndItsMinVersionHolds()
    {
        var users = await CreateAsync("versioned");

        (await fixture.Host.PutAsync("versioned/@schema", """{"format":2,"indexes":[{"name":"a"}]}""")).AssertProblem(422, "invalid-document");
        Ok(await users.SendAsync("PUT", "", """{"minVersion":2}"""));
        await users.SettleAsync();

        (await users.RecordAsync("PUT", "1", User("a"))).AssertProblem(422, "invalid-document");
        await users.PutAsync("1", """{"$version":2,"Email":"a"}""");
        await users.AssertHasAsync("1");
    }

    [Fact]
    public async Task Quota_CountsEntries_AndDeletionsFreeThem()
    {
        Ok(await fixture.Host.SendAsync("PUT", "/v1/keyspaces/small", """{"buckets":1,"quotaBytes":20000}"""));
        var users = await (new TestCollection(fixture.Host, "users") with { Root = "/v1/keyspaces/small" }).CreateAsync();
        Ok(await users.SendAsync("PUT", "/indexes/tags", """{"members":[{"path":["Team"],"kind":"text"},{"path":["Tags","[]"],"kind":"number"}]}"""));
        await users.SettleAsync();

        // The document has 1 kB, but each of its 200 entries repeats the team.
        await users.PutAsync("1", $$"""{"Team":"{{new string('x', 300)}}","Tags":[{{string.Join(',', Enumerable.Range(0, 200))}}]}""");

        await Until.TrueAsync("the quota is used up", async () => await ProbeAsync() == "quota-exceeded");
        Ok(await users.RecordAsync("DELETE", "1"));
        await Until.TrueAsync("there is room again", async () => await ProbeAsync() is null);
        await users.AssertHasAsync();

        async Task<string?> ProbeAsync()
        {
            var reply = await users.RecordAsync("PUT", "probe", User("a"));
            await users.RecordAsync("DELETE", "probe");
            return reply.Code;
        }
    }

    private Task<TestCollection> CreateAsync(string name) => new TestCollection(fixture.Host, name).CreateAsync();
}
