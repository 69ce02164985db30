using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using OrleansStore.Client.Analyzers;

namespace OrleansStore.Client.Tests;

/// <summary>The compiler says so where nobody looks at what became of a write.</summary>
[Trait("Category", "Slow")]
public sealed class IgnoredOutcomeAnalyzerTests
{
    private static readonly MetadataReference[] References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(path => MetadataReference.CreateFromFile(path))];

    [Theory]
    [InlineData("await store.PutAsync(key, value);", "ThrowIfNotApplied")]
    [InlineData("await store.DeleteAsync(key).ConfigureAwait(false);", "ThrowIfNotApplied")]
    [InlineData("await store.Transact().Put(key, value).CommitAsync();", "ThrowIfNotApplied")]
    [InlineData("store.PutAsync(key, value);", "ThrowIfNotApplied")]
    [InlineData("await numbers.UpdateAsync(key, item => 1);", "ThrowIfUnknown")]
    [InlineData("(await store.PutAsync(key, value)).ThrowIfNotApplied();", null)]
    [InlineData("(await numbers.UpdateAsync(key, item => 1)).ThrowIfUnknown();", null)]
    [InlineData("_ = await store.PutAsync(key, value);", null)]
    [InlineData("var outcome = await store.PutAsync(key, value); System.Console.WriteLine(outcome);", null)]
    [InlineData("await store.GetAsync(key);", null)]
    [InlineData("await store.PutManyAsync(new Operation[0]);", "ThrowIfNotApplied")]
    [InlineData("await store.PutManyAsync(new Operation[0]).ThrowIfNotApplied();", null)]
    [InlineData("await Task.WhenAll(value.Select(async _ => await store.DeleteAsync(key)));", "ThrowIfNotApplied")]
    [InlineData("await Task.WhenAll(store.DeleteAsync(key).AsTask()).ThrowIfNotApplied();", null)]
    [InlineData("await Task.WhenAll(store.DeleteAsync(key).AsTask(), Task.Delay(1));", "ThrowIfNotApplied")]
    [InlineData("var task = store.DeleteAsync(key).AsTask(); await Task.WhenAll(task);", "ThrowIfNotApplied")]
    [InlineData("var task = store.DeleteAsync(key).AsTask(); await Task.WhenAll(task); task.Result.ThrowIfNotApplied();", null)]
    public async Task Outcome_MustBeLookedAt(string statement, string? remedy)
    {
        var program = $$"""
            using System.Linq;
            using System.Threading.Tasks;
            using OrleansStore;
            using OrleansStore.Client;

            static class Program
            {
                static async System.Threading.Tasks.Task RunAsync(IStore store, IStore<int> numbers, StoreKey key, byte[] value)
                {
                    {{statement}}
                }
            }
            """;
        var compilation = CSharpCompilation.Create(
            "Program", [CSharpSyntaxTree.ParseText(program)], References, new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));
        Assert.DoesNotContain(compilation.GetDiagnostics(), diagnostic => diagnostic.Severity == DiagnosticSeverity.Error);

        var found = await compilation.WithAnalyzers([new IgnoredOutcomeAnalyzer()]).GetAnalyzerDiagnosticsAsync();

        if (remedy is null)
        {
            Assert.Empty(found);
        }
        else
        {
            var diagnostic = Assert.Single(found);
            Assert.Equal((IgnoredOutcomeAnalyzer.Id, DiagnosticSeverity.Warning), (diagnostic.Id, diagnostic.Severity));
            Assert.Contains(remedy, diagnostic.GetMessage(null), StringComparison.Ordinal);
        }
    }
}
