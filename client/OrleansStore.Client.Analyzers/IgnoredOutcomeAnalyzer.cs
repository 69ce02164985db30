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
        context.RegisterOperationAction(CheckConversion, OperationKind.Conversion);
    }

    private static void Check(OperationAnalysisContext context)
    {
        // An assignment either uses the outcome or discards it deliberately, so it is not reported.
        var ignored = ((IExpressionStatementOperation)context.Operation).Operation;
        if (ignored is IAwaitOperation or IInvocationOperation && FindRemedy(ignored.Type) is { } remedy && !AreTasksUsedLater(ignored))
        {
            context.ReportDiagnostic(Diagnostic.Create(Rule, ignored.Syntax.GetLocation(), remedy));
        }
    }

    // A plain Task has no result, as in tasks.Add(store.PutAsync(…).AsTask()).
    private static void CheckConversion(OperationAnalysisContext context)
    {
        if (context.Operation is IConversionOperation { IsImplicit: true, Type.MetadataName: "Task", Operand: IInvocationOperation call }
            && FindRemedy(call.Type) is { } remedy && !AreTasksUsedLater(call))
        {
            context.ReportDiagnostic(Diagnostic.Create(Rule, call.Syntax.GetLocation(), remedy));
        }
    }

    /// <summary>Whether a statement only waits for tasks in variables, whose results later code can examine.</summary>
    private static bool AreTasksUsedLater(IOperation statement)
    {
        var root = statement;
        while (root.Parent is { } parent)
        {
            root = parent;
        }

        var tasks = statement.DescendantsAndSelf().OfType<IInvocationOperation>().Where(call => call.TargetMethod.Name is "WhenAll" or "WhenAny")
            .SelectMany(call => call.Descendants()).Where(each => FindRemedy(each.Type) is not null).Select(VariableOf).OfType<ISymbol>().ToList();
        var later = root.Descendants().Where(each => each.Syntax.SpanStart >= statement.Syntax.Span.End).Select(VariableOf);
        return tasks.Count > 0 && tasks.TrueForAll(task => task is not ILocalSymbol || later.Contains(task, SymbolEqualityComparer.Default));
    }

    private static ISymbol? VariableOf(IOperation operation) => operation switch
    {
        ILocalReferenceOperation local => local.Local,
        IParameterReferenceOperation parameter => parameter.Parameter,
        IFieldReferenceOperation field => field.Field,
        _ => null,
    };

    /// <returns>The name of the method that throws if a write was not confirmed; null if the type is no outcome, or task or collection of outcomes.</returns>
    private static string? FindRemedy(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => FindRemedy(array.ElementType),
        INamedTypeSymbol { Name: "Task" or "ValueTask" or "ImmutableArray" or "List" or "IReadOnlyList" or "IEnumerable", TypeArguments.Length: 1 } outer =>
            FindRemedy(outer.TypeArguments[0]),
        _ when type?.ContainingNamespace?.ToDisplayString() != "OrleansStore.Client" => null,
        { MetadataName: "WriteOutcome" or "PutResult" } => "ThrowIfNotApplied",
        { MetadataName: "UpdateOutcome`1" } => "ThrowIfUnknown",
        _ => null,
    };
}
