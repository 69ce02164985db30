namespace OrleansStore.Storage.Files;

/// <summary>
/// Recognizes failures to open a file because the process or the machine has run out of file handles. The condition is transient, because the connections that
/// hold the handles eventually close. No data was written or lost.
/// </summary>
public static class HandleShortage
{
    // EMFILE and ENFILE, as .NET reports them. Linux and macOS use the same numbers. On Windows, which rarely runs out of handles, no failure has these
    // HRESULTs.
    private const int NoHandleInProcess = 24;
    private const int NoHandleInSystem = 23;

    /// <summary>Whether an exception was caused by a lack of file handles.</summary>
    /// <param name="failure">The exception thrown when opening a file.</param>
    public static bool IsReasonOf(Exception failure) => failure is IOException { HResult: NoHandleInProcess or NoHandleInSystem };
}
