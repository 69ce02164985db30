using Orleans.Storage;

namespace OrleansStore.Orleans;

/// <summary>The options of one grain storage provider.</summary>
public sealed class OrleansStoreGrainStorageOptions : OrleansStoreProviderOptions
{
    /// <summary>
    /// Converts grain state to bytes and back. The default is null: the serializer that is registered under the provider's name, or else that of the silo.
    /// </summary>
    public IGrainStorageSerializer? GrainStorageSerializer { get; set; }
}
