namespace OrleansStore.Cli.GrainState;

/// <summary>A row of <c>OrleansStorage</c>. Since Orleans 7, its column <c>GrainTypeString</c> holds the name of the state.</summary>
internal sealed record AdoNetRow(string StateName, long N0, long N1, string? Extension, byte[] Payload);
