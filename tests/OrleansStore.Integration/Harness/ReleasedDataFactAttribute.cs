namespace OrleansStore.Integration.Harness;

/// <summary>A test that needs data folders of earlier releases, which the repository does not hold.</summary>
public sealed class ReleasedDataFactAttribute : FactAttribute
{
    public ReleasedDataFactAttribute()
    {
        Skip = LinuxFactAttribute.SkipReason;
        if (!Directory.Exists(ReleasedData.Folder))
        {
            Skip = $"No data of earlier releases in {ReleasedData.Folder}; set ORLEANSSTORE_RELEASES to their folder.";
        }
    }
}
