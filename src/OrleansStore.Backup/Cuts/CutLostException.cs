namespace OrleansStore.Backup.Cuts;

/// <summary>A part of the store can no longer be read as of the cut. A new cut may succeed.</summary>
internal sealed class CutLostException(string message) : Exception(message);
