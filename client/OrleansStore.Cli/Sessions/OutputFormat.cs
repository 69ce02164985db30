namespace OrleansStore.Cli.Sessions;

/// <summary>The format of results.</summary>
internal enum OutputFormat
{
    /// <summary>Text for people. <c>get</c> writes the value unchanged.</summary>
    Table = 1,

    /// <summary>For programs: one JSON object a line.</summary>
    Json = 2,
}
