using OrleansStore.Storage.Files;
using OrleansStore.Storage.Tables.Format;
using OrleansStore.Storage.Tables.Reading;

namespace OrleansStore.Storage.Tables;

/// <summary>The limits of tables, which only tests change.</summary>
/// <param name="BlockBytes">The stored size of a block, at most 4 KiB.</param>
/// <param name="MaxOpenFiles">The number of files that stay open between reads, unless they are files of the operating system.</param>
/// <param name="MinSeparatedBytes">The size from which a value is stored apart from its entries.</param>
/// <param name="MinSourceBytes">A merge copies the values of a table that has fewer bytes of them in use.</param>
internal sealed record TableOptions(
    int BlockBytes = TableBuilder.MaxBlockBytes, int MaxOpenFiles = TableOptions.MostOpenFiles, int MinSeparatedBytes = 512, int MinSourceBytes = 2 << 20)
{
    private const int MostOpenFiles = 1024;

    // Connections may take all but an eighth of the descriptors, and the log and the files need some of the rest.
    private const int DescriptorsPerTable = 16;

    /// <summary>The open tables on the local disks. All storages of a process share them, as they share its limit.</summary>
    public static OpenFiles LocalFiles { get; } = new(Math.Min(DescriptorLimit.Read() / DescriptorsPerTable, MostOpenFiles));
}
