using System.Collections.Immutable;

namespace OrleansStore.Service.Access.Changes;

/// <summary>The writes that make one change to the table, and the result to return once they are committed.</summary>
internal readonly record struct TableChange<TResult>(TResult Result, ImmutableArray<Operation> Writes);
