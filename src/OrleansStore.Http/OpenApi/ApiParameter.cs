using OrleansStore.Http.Problems;

namespace OrleansStore.Http.OpenApi;

/// <summary>Where an <see cref="ApiParameter"/> is sent.</summary>
internal enum ApiLocation
{
    Query,
    Path,
    Header,
    ResponseHeader,
}

/// <summary>Describes a parameter or a header in the OpenAPI document.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Description">Its meaning, in Markdown.</param>
/// <param name="In">Where it is sent.</param>
/// <param name="Schema">Its JSON schema, without the outer braces. Single quotes stand for double quotes.</param>
internal sealed record ApiParameter(string Name, string Description, ApiLocation In = ApiLocation.Query, string Schema = "'type':'string'")
{
    public bool IsRequired { get; init; } = In == ApiLocation.Path;

    /// <summary>The errors that every operation with this parameter can return.</summary>
    public ProblemType[] Problems { get; init; } = [];

    public static ApiParameter Flag(string name, string description, bool byDefault = false) =>
        new(name, description, Schema: $"'type':'boolean','default':{(byDefault ? "true" : "false")}");

    public static ApiParameter Number(string name, string description, long? minimum = null) =>
        new(name, description, Schema: $"'type':'integer','format':'int64'{(minimum is null ? "" : $",'minimum':{minimum}")}");
}
