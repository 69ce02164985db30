namespace OrleansStore;

/// <content>Conditions on documents and jobs.</content>
public sealed partial class Guard
{
    /// <summary>What the key stands for.</summary>
    internal StepRole Role { get; private set; }

    /// <summary>Returns a copy of a guard on one key that names a document by the key that <see cref="Indexes.DocumentIds.KeyOf"/> returns.</summary>
    internal Guard ById() => As(StepRole.Document);

    /// <summary>Returns a copy with another role.</summary>
    internal Guard As(StepRole role) => role == Role ? this : As(role, Key);

    /// <summary>Returns a copy of a guard on one key with another role and key.</summary>
    internal Guard As(StepRole role, StoreKey key)
    {
        var moved = (Guard)MemberwiseClone();
        (moved.Role, moved.Key) = (role, key);
        return moved;
    }
}
