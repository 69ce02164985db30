using OrleansStore.Http.Tests.Support;

namespace OrleansStore.Http.Tests.Access;

[Trait("Category", "Integration")]
public sealed class ModeRouteTests : IAsyncLifetime, IDisposable
{
    private const string Mode = "/v1/access/mode";
    private const string Status = "/v1/access/status";

    private readonly AccessFixture _store = new() { Mode = AccessMode.Off, Names = ["audited"] };

    public Task InitializeAsync() => _store.InitializeAsync();

    public Task DisposeAsync() => _store.DisposeAsync();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Audit_ReportsWhatOnThenRefuses()
    {
        (await _store.Host.SendAsync("PUT", Mode, """{"mode":"on"}""")).AssertProblem(401, "unauthenticated");
        foreach (var body in (string?[])[null, "{}", """{"mode":null}""", """{"mode":"enforce"}""", """{"mode":true}"""])
        {
            (await _store.Host.SendAsync("PUT", Mode, body, _store.Root)).AssertProblem(400, "bad-request");
        }

        Assert.StartsWith(
            """{"datacenter":"audited","mode":"audit","storedMode":"audit","pending":[],"warnings":["The root token of""",
            (await _store.AdministerAsync("PUT", Mode, """{"mode":"audit"}""")).Json.ToJsonString(),
            StringComparison.Ordinal);
        Assert.Equal(404, (await _store.Host.GetAsync("/v1/kv/app/%0A1")).Status);
        Assert.Equal(404, (await _store.Host.GetAsync("/v1/kv/app/%0A2")).Status);

        var group = Assert.Single((await _store.AdministerAsync("DELETE", Status)).Json["wouldRefuse"]!.AsArray())!;
        Assert.Equal(@"anonymous read app/\x0a 2", $"{group["user"]} {group["right"]} {group["prefix"]} {group["count"]}");
        Assert.Empty((await _store.AdministerAsync("GET", Status)).Json["wouldRefuse"]!.AsArray());

        await _store.AdministerAsync("PUT", Mode, """{"mode":"on"}""");
        (await _store.Host.GetAsync("/v1/kv/app/1")).AssertProblem(401, "unauthenticated");
        Assert.Equal("on", (await _store.AdministerAsync("GET", Mode)).Member("storedMode"));
        var metrics = (await _store.AdministerAsync("GET", "/metrics")).Text;
        Assert.Matches("""orleansstore_access_mode\{.*\} 2""", metrics);
        Assert.Matches("""orleansstore_access_refusals_total\{.*enforced="false".*\} 2""", metrics);
        Assert.Contains("orleansstore_access_table_age_seconds{", metrics, StringComparison.Ordinal);
        Assert.Contains("orleansstore_access_audit_dropped_total{", metrics, StringComparison.Ordinal);
    }
}
