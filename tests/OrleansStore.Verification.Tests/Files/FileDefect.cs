namespace OrleansStore.Verification.Tests.Files;

/// <summary>The ways in which <see cref="FakeFiles"/> can be wrong.</summary>
public enum FileDefect
{
    None,
    StaleRead,
    FlippedByte,
    ShortRead,
    Unreadable,
    LostPut,
    IgnoredCondition,
    BrokenPutAppears,
    DoubledAppend,
    MoveKeepsSource,
}
