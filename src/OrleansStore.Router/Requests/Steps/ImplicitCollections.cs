using System.Collections.Immutable;
using System.Text;
using OrleansStore.Indexes;
using OrleansStore.Service.Requests.Collections;

namespace OrleansStore.Service.Requests.Steps;

/// <summary>Creates the collections into which steps write, so that the buckets check their documents.</summary>
internal static class ImplicitCollections
{
    /// <exception cref="StoreException">The caller may not create a collection that is missing.</exception>
    public static async ValueTask CreateAsync(StepScope scope, ImmutableArray<Operation> steps)
    {
        foreach (var step in steps)
        {
            if (step is { Kind: OperationKind.Put, Role: StepRole.Document or StepRole.Patch })
            {
                await CreateAsync(scope, step.Keyspace, CollectionName.OfDocument(step.Key));
            }
        }
    }

    private static async ValueTask CreateAsync(StepScope scope, string? keyspace, ReadOnlyMemory<byte> name)
    {
        var (router, schema) = (scope.RouterOf(keyspace), CollectionName.SchemaOf(name.Span));
        if (router.Schemas.Contains(schema, router.Now))
        {
            return;
        }

        if ((await scope.ReadAsync(keyspace, schema, ReadConsistency.Eventual) ?? await scope.ReadAsync(keyspace, schema)) is null)
        {
            var creation = new CollectionRequest(Encoding.UTF8.GetString(name.Span), new CollectionChange { Creates = true });
            await router.Service.ExecuteAsync(creation, scope.Callers, scope.CancellationToken);
        }

        router.Schemas.Add(schema, router.Now);
    }
}
