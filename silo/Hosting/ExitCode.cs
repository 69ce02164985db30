namespace OrleansStore.Silo.Hosting;

/// <summary>The exit codes of the process. Scripts depend on the values, so only append new ones.</summary>
internal enum ExitCode
{
    /// <summary>The process stopped on request. Every request in flight was finished or answered.</summary>
    Stopped = 0,

    /// <summary>A port is in use, a file or key cannot be read, the disk failed, or the program has a bug. A later start may succeed.</summary>
    Failed = 1,

    /// <summary>The settings are invalid or contradict those that the store was created with. Starting again with them will fail too.</summary>
    BadSettings = 2,

    /// <summary>Another process holds the data folder.</summary>
    DataFolderInUse = 3,

    /// <summary>A file of the store is damaged.</summary>
    DamagedData = 4,

    /// <summary>Memory has run out, or the descriptors for a new thread. A later start succeeds.</summary>
    OutOfMemory = 5,
}
