using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The examples of the guides run as they are written, and print what the page says.</summary>
[Collection(AloneCollection.Name)]
public sealed class GuideTests(GuideStore store) : IClassFixture<GuideStore>
{
    [ShellTheory, Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/locks.md")]
    [InlineData("infra/docs/guides/records.md")]
    [InlineData("infra/docs/guides/transactions.md")]
    [InlineData("infra/docs/guides/files.md")]
    [InlineData("infra/docs/guides/documents.md")]
    [InlineData("infra/docs/guides/queues.md")]
    [InlineData("client/OrleansStore.Client/README.md")]
    public async Task Examples_PrintWhatThePageSays_OnASharedStore(string page)
    {
        using var shell = await store.OpenShellAsync(TimeSpan.FromMinutes(8));

        await shell.CheckAsync(await ReadAsync(page));
    }

    [ShellTheory("python3", "node", "tsc"), Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/queue-workers.md")]
    public Task ExamplesOfWorkers_PrintWhatThePageSays(string page) => Examples_PrintWhatThePageSays_OnASharedStore(page);

    // These pages start their own servers, show figures of the whole store, or use the keys of another page.
    [ShellTheory, Trait("Category", "Slow")]
    [InlineData("infra/docs/start/getting-started.md")]
    [InlineData("infra/docs/operate/security.md")]
    [InlineData("infra/docs/operate/monitoring.md")]
    [InlineData("infra/docs/operate/operations.md")]
    [InlineData("infra/docs/operate/backup.md")]
    [InlineData("infra/docs/guides/keyspaces.md")]
    [InlineData("infra/docs/reference/client.md")]
    public Task Examples_PrintWhatThePageSays(string page) => RunAsync(page, TimeSpan.FromMinutes(8));

    [ShellTheory("aws", "openssl"), Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/s3.md")]
    public Task ExamplesOfS3_PrintWhatThePageSays(string page) => RunAsync(page, TimeSpan.FromMinutes(8));

    [ShellTheory("etcdctl"), Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/etcd.md")]
    public Task ExamplesOfEtcd_PrintWhatThePageSays(string page) => RunAsync(page, TimeSpan.FromMinutes(8));

    // The test downloads nothing. It uses the page's npm packages from the folder whose node_modules/.bin is on the PATH.
    [ShellTheory("python3", "node", "openapi-typescript", "tsc"), Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/languages.md")]
    [InlineData("infra/docs/guides/documents-http.md")]
    public Task ExamplesOfOtherLanguages_PrintWhatThePageSays(string page) =>
        RunAsync(page, TimeSpan.FromMinutes(8), new GuideExample(0, "sh", "ln -s \"$(dirname \"$(command -v openapi-typescript)\")/..\" node_modules\n", null));

    [ShellTheory("dig"), Trait("Category", "Slow")]
    [InlineData("infra/docs/guides/consul.md")]
    public Task ExamplesOfConsul_PrintWhatThePageSays(string page) => RunAsync(page, TimeSpan.FromMinutes(8));

    [ShellTheory, Trait("Category", "Slow"), Trait("Category", "Long")]
    [InlineData("infra/docs/operate/runbook.md")]
    public Task Drill_LosesNoAcknowledgedWrite(string page) => RunAsync(page, TimeSpan.FromMinutes(20));

    [Theory, Trait("Category", "Unit")]
    [InlineData("created a at revision 7\n90\n", true)]
    [InlineData("created a at revision 7\n900\n", false)]
    [InlineData("created b at revision 7\n90\n", false)]
    [InlineData("created a at revision 7\nwarning\n90\n", false)]
    [InlineData("", false)]
    public void Output_IsAccepted_OnlyIfItMatchesThePage(string printed, bool isAccepted)
    {
        var example = Assert.Single(GuideExample.Parse("```sh\ntrue\n```\n\n```text\ncreated a at revision …\n90\n```\n"));

        Assert.Equal(isAccepted, example.Accepts(printed));
    }

    private static async Task RunAsync(string page, TimeSpan timeout, params GuideExample[] preparations)
    {
        using var shell = new GuideShell(timeout);

        await shell.CheckAsync([.. preparations, .. await ReadAsync(page)]);
    }

    private static async Task<List<GuideExample>> ReadAsync(string page)
    {
        var examples = await GuideExample.ReadAsync(page);
        Assert.Contains(examples, example => example.Output is not null);
        return examples;
    }
}
