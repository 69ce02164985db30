namespace OrleansStore.Service.Requests;

/// <summary>The outcome of a <see cref="WaitForChangeRequest"/>. If the ranges of a request have different outcomes, the first in this order counts.</summary>
internal enum ChangeWait
{
    /// <summary>A key was put, deleted or has expired after the revision.</summary>
    Changed = 1,

    /// <summary>The history no longer reaches back to the revision, so a key may have changed.</summary>
    Unknown = 2,

    /// <summary>This datacenter is stopping, or cannot verify that it receives every change.</summary>
    Unavailable = 3,

    /// <summary>No change was seen within the time.</summary>
    TimedOut = 4,
}
