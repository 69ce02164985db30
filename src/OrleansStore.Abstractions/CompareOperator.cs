namespace OrleansStore;

/// <summary>
/// The operator of a <see cref="GuardKind.Compare"/> or <see cref="GuardKind.CompareRange"/> guard. The values stand in logs and on the wire: append only, 0 is
/// never valid.
/// </summary>
public enum CompareOperator : byte
{
    /// <summary>The stored value equals the operand.</summary>
    Equal = 1,

    /// <summary>The stored value differs from the operand.</summary>
    NotEqual = 2,

    /// <summary>The stored value is less than the operand.</summary>
    Less = 3,

    /// <summary>The stored value is greater than the operand.</summary>
    Greater = 4,
}
