namespace OrleansStore.Cli.Transfer;

/// <summary>The file format of an import.</summary>
internal enum ImportFormat
{
    /// <summary>The format is detected from the start of the file.</summary>
    Auto = 1,

    /// <summary>Lines as export writes them, values in base64.</summary>
    Ndjson = 2,

    /// <summary>The same, but values are plain text.</summary>
    NdjsonText = 3,

    /// <summary>The array that <c>consul kv export</c> writes.</summary>
    Consul = 4,

    /// <summary>The object that <c>etcdctl get --prefix "" -w json</c> writes.</summary>
    Etcd = 5,
}
