namespace OrleansStore.Cli;

/// <summary>How a command ended, for scripts. The values are fixed.</summary>
internal enum ExitCode
{
    /// <summary>The command succeeded.</summary>
    Ok = 0,

    /// <summary>The command failed for a reason that has no code of its own.</summary>
    Failed = 1,

    /// <summary>The arguments are invalid. Nothing was sent, or the store refused the request as malformed.</summary>
    Usage = 2,

    /// <summary>There is no such record.</summary>
    NotFound = 3,

    /// <summary>A condition did not hold, or a collection refused a document; nothing changed.</summary>
    PreconditionFailed = 4,

    /// <summary>The write may or may not take effect.</summary>
    OutcomeUnknown = 5,

    /// <summary>The store could not be reached, or refuses requests for now; nothing changed.</summary>
    Unavailable = 6,

    /// <summary>The store needs a credential, or does not accept the one that was sent; nothing changed.</summary>
    Unauthenticated = 7,

    /// <summary>The user lacks a right; nothing changed.</summary>
    Forbidden = 8,
}
