namespace OrleansStore.Service.Wire;

/// <summary>The purpose of a <see cref="CutMessage"/>. The values are part of the wire format: append only, and 0 is never valid.</summary>
internal enum CutStep : byte
{
    /// <summary>Each replica retains its state as of the present end of its log, in place of an earlier one of this cut.</summary>
    Mark = 1,

    /// <summary>Ends the hold, and keeps the retained states for another while.</summary>
    Keep = 2,

    /// <summary>Ends the hold, and frees the retained states.</summary>
    Release = 3,
}
