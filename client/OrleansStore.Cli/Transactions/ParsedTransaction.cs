using System.Collections.Immutable;
using OrleansStore.Cli.Keys;

namespace OrleansStore.Cli.Transactions;

/// <summary>A transaction, with the position in the user's input from which each guard comes.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Places">For each guard, the zero-based index of its input element. One element may produce several guards.</param>
internal sealed record ParsedTransaction(Transaction Transaction, ImmutableArray<int> Places)
{
    /// <summary>The key of the first operation, or else of the first guard. Messages use it to identify the transaction.</summary>
    public StoreKey Key => Transaction.Operations.Length > 0 ? Transaction.Operations[0].Key : Transaction.Guards[0].Key;

    /// <summary>Names the key, the prefix or the range of a guard or an operation.</summary>
    public static string Show(StoreKey key, KeyRange? range) =>
        range is not { } keys || (!keys.Start.IsEmpty && keys == KeyRange.Of(keys.Namespace, keys.Start)) ? KeyText.Show(key)
        : $"[{ShowBound(keys.Start)}, {ShowBound(keys.End)})";

    /// <summary>Returns a sentence that names the failed guard.</summary>
    /// <param name="index">The index among the guards of <see cref="Transaction"/>, or null if the store did not report it.</param>
    public string Describe(int? index)
    {
        var guards = Transaction.Guards;
        index ??= guards.Length == 1 ? 0 : null;
        if (index is not { } failed || failed >= guards.Length)
        {
            return "A guard does not hold.";
        }

        var guard = guards[failed];
        var requirement = guard.Kind switch
        {
            GuardKind.Exists => "exists",
            GuardKind.NotExists => "does not exist",
            GuardKind.RevisionIn => $"has revision {guard.Revisions[0].Value}",
            GuardKind.Compare or GuardKind.CompareRange => "satisfies the comparison",
            _ => "has the given value",
        };
        return $"Guard {Places[failed]} does not hold. It requires that {Show(guard.Key, guard.Range)} {requirement}.";
    }

    private static string ShowBound(ReadOnlyMemory<byte> bound) => bound.IsEmpty ? "" : KeyText.Show(new StoreKey(NamespaceId.Default, bound));
}
