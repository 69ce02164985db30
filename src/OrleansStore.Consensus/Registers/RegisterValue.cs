using System.Collections.Immutable;

namespace OrleansStore.Consensus.Registers;

/// <summary>The value of an epoch: its content, and the acceptors that choose the next value. Immutable.</summary>
public sealed class RegisterValue : IEquatable<RegisterValue>
{
    /// <summary>The maximum number of acceptors.</summary>
    public const int MaxAcceptors = 64;

    /// <summary>The maximum size of the content, in bytes.</summary>
    public const int MaxContentBytes = 1 << 17;

    /// <summary>Creates a value.</summary>
    /// <param name="acceptors">The acceptors for the next epoch, in any order: 1 to <see cref="MaxAcceptors"/>, at most one per datacenter.</param>
    /// <param name="content">The data to agree on; at most <see cref="MaxContentBytes"/>. The memory is not copied and must not be modified.</param>
    /// <exception cref="ArgumentException">The number of acceptors is out of range, two are in the same datacenter, or the content is too long.</exception>
    public RegisterValue(IEnumerable<ReplicaId> acceptors, ReadOnlyMemory<byte> content)
    {
        ArgumentNullException.ThrowIfNull(acceptors);
        Acceptors = [.. acceptors.Order()];
        Content = content;
        if (Acceptors.Length is < 1 or > MaxAcceptors || Acceptors.Select(acceptor => acceptor.Datacenter).Distinct().Count() != Acceptors.Length)
        {
            throw new ArgumentException(
                $"There must be 1 to {MaxAcceptors} acceptors, at most one per datacenter, but they are {string.Join(", ", Acceptors)}.",
                nameof(acceptors));
        }

        if (content.Length > MaxContentBytes)
        {
            throw new ArgumentException($"The content has {content.Length} bytes, but at most {MaxContentBytes} are allowed.", nameof(content));
        }
    }

    /// <summary>
    /// The acceptors that choose the value of the next epoch, sorted. An id includes the incarnation, so a datacenter that was wiped, and has lost its
    /// promises, is no longer an acceptor.
    /// </summary>
    public ImmutableArray<ReplicaId> Acceptors { get; }

    /// <summary>The agreed data.</summary>
    public ReadOnlyMemory<byte> Content { get; }

    /// <summary>The number of acceptors that form a majority.</summary>
    public int Majority => (Acceptors.Length / 2) + 1;

    /// <summary>Whether a datacenter, in this incarnation, takes part in the choice of the next value.</summary>
    public bool IsAcceptor(ReplicaId id) => Acceptors.BinarySearch(id) >= 0;

    /// <summary>Whether acceptors and content are equal.</summary>
    public bool Equals(RegisterValue? other) =>
        other is not null && Acceptors.AsSpan().SequenceEqual(other.Acceptors.AsSpan()) && Content.Span.SequenceEqual(other.Content.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RegisterValue);

    /// <inheritdoc/>
    public override int GetHashCode() => (Content.Length * 31) + Acceptors.Length;
}
