using System.Collections.Immutable;
using OrleansStore.Files.Contents;
using OrleansStore.Service.Requests;
using OrleansStore.Service.Routing.Access;

namespace OrleansStore.Files.Requests;

/// <summary>Validates and authorizes the locks and records that a file request names, exactly as a transaction on records would.</summary>
internal sealed class RecordAccess(ImmutableArray<Guard> guards, ImmutableArray<Operation> steps, ImmutableArray<Operation> otherwise = default)
{
    private CommitRequest? Request => field ??= guards.IsEmpty && steps.IsEmpty && otherwise.IsDefaultOrEmpty ? null : Create();

    public static RecordAccess Of(ImmutableArray<LockToken> locks) => new([.. locks.Select(token => Guard.HoldsLock(token))], []);

    public void RequireEntry(AccessCheck access) => Request?.RequireEntry(access);

    public ValueTask ValidateAsync(FileScope scope, CancellationToken cancellationToken) =>
        Request?.ValidateAsync(scope.Router, scope.Records.Context, cancellationToken) ?? default;

    public void RequireAccess(AccessCheck access) => Request?.RequireAccess(access);

    // The transaction is never performed.
    private CommitRequest Create() => new(Transaction.CreateShare(guards, steps, otherwise.IsDefaultOrEmpty ? default : otherwise), default);
}
