namespace OrleansStore;

/// <summary>The options of a put in an <see cref="OrderedTransaction"/>. The values are part of the log and wire formats.</summary>
[Flags]
internal enum PutOptions : byte
{
    None = 0,

    /// <summary>The result contains the record that the key had before the step.</summary>
    ReturnPrevious = 1,

    /// <summary>An existing record keeps its value, flags and content type.</summary>
    KeepValue = 2,

    /// <summary>An existing record keeps its lease.</summary>
    KeepLease = 4,

    /// <summary>The step fails with <see cref="StepOutcome.KeyNotFound"/> if the key has no record.</summary>
    MustExist = 8,

    /// <summary>The step changes nothing if value, flags, content type and lease would stay the same, and the record neither has nor gets an expiry.</summary>
    SkipIfEqual = 16,

    /// <summary><see cref="StoreRecord.LockIndex"/> rises by one if the put gives the record a lease that it does not have yet.</summary>
    CountNewLease = 32,
}
