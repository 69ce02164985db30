using OrleansStore.Client.Tests.Support;

namespace OrleansStore.Client.Tests.Guides;

/// <summary>The examples in the README of the repository.</summary>
[Collection(AloneCollection.Name), Trait("Category", "Slow")]
public sealed class FrontPageTests
{
    // The first block starts a server, which the shell does here. The page is too short to show the outputs.
    [ProgramFact("bash", "curl")]
    public async Task RequestsAndGrainClient_WorkWithTheDefaultServer()
    {
        var examples = await GuideExample.ReadAsync("README.md");
        Assert.Equal(["sh", "sh", "csharp"], examples.Select(static example => example.Language));
        using var shell = new GuideShell(TimeSpan.FromMinutes(8));

        await shell.CheckAsync([examples[1], examples[2] with { Output = "sent" }]);
    }
}
