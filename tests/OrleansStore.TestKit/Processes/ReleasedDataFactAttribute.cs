namespace OrleansStore.TestKit.Processes;

/// <summary>A test that needs the large data of earlier releases, which the repository does not hold.</summary>
public sealed class ReleasedDataFactAttribute : FactAttribute
{
    public ReleasedDataFactAttribute(params string[] programs)
    {
        Programs = programs;
        Skip = new ProgramFactAttribute(programs).Skip;
        if (!Directory.Exists(ReleasedData.OutsideFolder))
        {
            Skip = $"No large data of earlier releases in {ReleasedData.OutsideFolder}; set ORLEANSSTORE_RELEASES to their folder.";
        }
    }

    /// <summary>The programs that the test needs on the <c>PATH</c>.</summary>
    public IReadOnlyList<string> Programs { get; }
}
