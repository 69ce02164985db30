namespace OrleansStore.Verification.Files;

internal enum FileOperationKind
{
    Read = 1,
    Put = 2,
    Append = 3,
    Move = 4,
    Delete = 5,

    /// <summary>Brings back a version that a client has seen.</summary>
    Undelete = 6,

    /// <summary>The end of a time to live. No client sends it, so its outcome is always unknown.</summary>
    Expire = 7,
}
