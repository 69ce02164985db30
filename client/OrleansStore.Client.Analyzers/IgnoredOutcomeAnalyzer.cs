using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace OrleansStore.Client.Analyzers;

/// <summary>
/// Reports writes whose outcome is ignored. A failed precondition or an unknown outcome throws no exception; only the return value reports it.
/// </summary>
/// <remarks>To ignore an outcome on purpose, use a discard: <c>_ = await store.PutAsync(…)</c>.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class IgnoredOutcomeAnalyzer : DiagnosticAnalyzer
{
    /// <summary>The id of the diagnostic, for configuration.</summary>
    public const string Id = "OSTORE001";

    private static readonly DiagnosticDescriptor Rule = new(
        Id,
        "What became of a write is not looked at",
        "This write may not have happened, and nothing is thrown then: handle its outcome, or call {0}",
        "Reliability",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A write returns Applied, PreconditionFailed or Unknown. If you ignore the outcome, you may miss a write that did not happen.");

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => ImmutableArray.Create(Rule);

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterOperationAction(Check, OperationKind.ExpressionStatement);
    }

    private static void Check(OperationAnalysisContext context)
    {
        // An assignment either uses the outcome or discards it deliberately, so it is not reported.
        var ignored = ((IExpressionStatementOperation)context.Operation).Operation;
        if (ignored is IAwaitOperation or IInvocationOperation && ignored.Type is INamedTypeSymbol type && FindRemedy(Awaited(type)) is { } remedy)
        {
            context.ReportDiagnostic(Diagnostic.Create(Rule, ignored.Syntax.GetLocation(), remedy));
        }
    }

    // A task that is never awaited is treated like its ignored result.
    private static ITypeSymbol Awaited(INamedTypeSymbol type) =>
        type is { Name: "Task" or "ValueTask", TypeArguments.Length: 1 } ? type.TypeArguments[0] : type;

    /// <returns>The name of the method that throws if the write was not confirmed; null if the type is not a write outcome.</returns>
    private static string? FindRemedy(ITypeSymbol type) =>
        type.ContainingNamespace?.ToDisplayString() != "OrleansStore.Client" ? null : type.MetadataName switch
    {
        "WriteOutcome" => "ThrowIfNotApplied",
        "UpdateOutcome`1" => "ThrowIfUnknown",
        _ => null,
    };
}
