namespace OrleansStore.Verification.Files;

internal enum FileOutcome
{
    /// <summary>The write may take effect once, at any time after it began, or never.</summary>
    Unknown = 1,

    /// <summary>The write was applied, or the read found a file.</summary>
    Done = 2,

    /// <summary>There was no file to read or to change.</summary>
    Missing = 3,

    /// <summary>The condition of a put did not hold.</summary>
    Refused = 4,
}
