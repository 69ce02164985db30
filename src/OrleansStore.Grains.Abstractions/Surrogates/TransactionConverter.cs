namespace OrleansStore.Grains.Abstractions.Surrogates;

/// <summary>Converts between <see cref="Transaction"/> and its form in messages.</summary>
[RegisterConverter]
internal sealed class TransactionConverter : IConverter<Transaction, TransactionSurrogate>
{
    public Transaction ConvertFromSurrogate(in TransactionSurrogate surrogate) => surrogate.OmitsRevision ? Read(surrogate).WithoutRevision() : Read(surrogate);

    public TransactionSurrogate ConvertToSurrogate(in Transaction value) => new()
    {
        Guards = value.IsExtended || value.NamesKeyspaces ? null : [.. value.Guards],
        Operations = [.. value.Operations],
        ExtendedGuards = value.IsExtended && !value.NamesKeyspaces ? [.. value.Guards] : null,
        Otherwise = value.HasOtherwise ? [.. value.Otherwise] : null,
        SpanningGuards = value.NamesKeyspaces ? [.. value.Guards] : null,
        Keyspaces = value.NamesKeyspaces
            ? [.. value.Guards.Select(static guard => guard.Keyspace), .. value.AllOperations.Select(static operation => operation.Keyspace)]
            : null,
        OmitsRevision = value.OmitsRevision,
    };

    private static Transaction Read(in TransactionSurrogate surrogate) => surrogate.Keyspaces is { } keyspaces ? WithKeyspaces(surrogate, keyspaces)
        : surrogate.ExtendedGuards is { } guards
        ? new([.. guards], [.. surrogate.Operations], surrogate.Otherwise is { } otherwise ? [.. otherwise] : default, StoreLimits.MaxValueBytes)
        : new([.. surrogate.Guards!], [.. surrogate.Operations], StoreLimits.MaxValueBytes);

    private static Transaction WithKeyspaces(TransactionSurrogate surrogate, string?[] keyspaces)
    {
        var names = new Queue<string?>(keyspaces);
        return new(
            [.. surrogate.SpanningGuards!.Select(guard => guard.In(names.Dequeue()))],
            [.. surrogate.Operations.Select(operation => operation.In(names.Dequeue()))],
            surrogate.Otherwise is { } otherwise ? [.. otherwise.Select(operation => operation.In(names.Dequeue()))] : default,
            StoreLimits.MaxValueBytes);
    }
}
