using System.Collections.Immutable;
using OrleansStore.Files.Contents;

namespace OrleansStore.Files.Names;

/// <summary>The conditions and options of a request that changes a name. The commit checks the conditions, on the target of a move or copy.</summary>
internal sealed record FileTerms
{
    public static readonly FileTerms None = new();

    public bool MustExist { get; init; }

    public bool MustNotExist { get; init; }

    /// <summary>The file must have one of these revisions; null for any or no file.</summary>
    public ImmutableArray<Revision>? RevisionIn { get; init; }

    /// <summary>The file must not have one of these revisions.</summary>
    public ImmutableArray<Revision> RevisionNotIn { get; init; } = [];

    /// <summary>Receives the present file, or null, and throws to refuse the request. It is called again if the file changes before the commit.</summary>
    public Action<StoreFileInfo?>? Check { get; init; }

    /// <summary>The locks that the caller must hold.</summary>
    public ImmutableArray<LockToken> Locks { get; init; } = [];

    /// <summary>The expiry of the file. Without it or a lease, an append, a move and an update keep those that the file has.</summary>
    public Expiry Expiry { get; init; }

    /// <summary>The lease with which the file ends.</summary>
    public LeaseId? Lease { get; init; }

    /// <summary>Makes a repeated request return the first answer. It has 1 to 64 characters of printable ASCII.</summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>Whether there is a condition on the present file.</summary>
    public bool HasConditions => MustExist || MustNotExist || RevisionIn is not null || !RevisionNotIn.IsEmpty || Check is not null;

    /// <summary>These terms for a file that comes back. Without an expiry or a lease it is permanent, whatever the default of its keyspace.</summary>
    public FileTerms ForRecovery() => Lease is null && Expiry.Kind == ExpiryKind.Never ? this with { Expiry = Expiry.Permanent } : this;

    public static StoreException Unmet() => new(ErrorCode.PreconditionFailed, "The file does not meet the conditions of the request. Nothing changed.");

    /// <exception cref="StoreException">The terms are invalid.</exception>
    public void Validate()
    {
        var problem = Locks.Length > StoreLimits.MaxLocksPerWrite ? $"A write can name at most {StoreLimits.MaxLocksPerWrite} locks."
            : Math.Max(RevisionIn?.Length ?? 0, RevisionNotIn.Length) > StoreLimits.MaxGuardRevisions
                ? $"A condition can list at most {StoreLimits.MaxGuardRevisions} revisions."
            : Lease is not null && Expiry.Kind != ExpiryKind.Never ? "A file can have a time to live or a lease, but not both."
            : IdempotencyKey is not null && !RequestId.TryParse($"k:{IdempotencyKey}", out _)
                ? $"An idempotency key must have 1 to {RequestId.MaxKeyLength} characters of printable ASCII."
            : null;
        if (problem is not null)
        {
            throw new StoreException(ErrorCode.BadRequest, problem);
        }
    }

    /// <summary>Tries the conditions on a name that was read.</summary>
    /// <exception cref="StoreException">They do not hold.</exception>
    public void Verify(StoreRecord? name)
    {
        var holds = name is null
            ? !MustExist && RevisionIn is null
            : !MustNotExist && RevisionIn?.Contains(name.ModifyRevision) != false && !RevisionNotIn.Contains(name.ModifyRevision);
        if (!holds)
        {
            throw Unmet();
        }

        Check?.Invoke(name is null ? null : FileRecordLayout.Decode(name));
    }

    /// <summary>Adds the conditions other than <see cref="Check"/> as guards, so that the name need not be read.</summary>
    public void AddGuards(FilePlan plan, StoreKey name)
    {
        if (MustExist)
        {
            plan.Require(Guard.Exists(name), Unmet);
        }

        if (MustNotExist)
        {
            plan.Require(Guard.NotExists(name), Unmet);
        }

        if (RevisionIn is { } allowed)
        {
            plan.Require(allowed.IsEmpty ? throw Unmet() : Guard.RevisionIn(name, allowed.AsSpan()), Unmet);
        }

        if (!RevisionNotIn.IsEmpty)
        {
            plan.Require(Guard.RevisionNotIn(name, RevisionNotIn.AsSpan()), Unmet);
        }
    }

    /// <summary>Describes the terms, so that a receipt can tell a repeated request from another one.</summary>
    public string Describe() => FormattableString.Invariant(
        $"{MustExist}|{MustNotExist}|{string.Join(',', RevisionIn ?? [])}|{string.Join(',', RevisionNotIn)}|{Expiry.Kind}{Expiry.Milliseconds}|{Lease}");
}
