namespace OrleansStore.Archive.Folders;

/// <summary>The cause of an error with <see cref="ErrorCode.BackupDamaged"/>, which names the object that is missing or altered.</summary>
internal sealed class DamagedObjectException(string name, Exception? cause) : Exception($"The object {name} is damaged.", cause)
{
    /// <summary>The name of the object in the folder of its store.</summary>
    public string Name => name;
}
