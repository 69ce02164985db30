using OrleansStore.Storage.Tables.Format;

namespace OrleansStore.Storage.Tables;

/// <summary>The limits of tables, which only tests change.</summary>
/// <param name="BlockBytes">The stored size of a block, at most 4 KiB.</param>
/// <param name="MaxOpenFiles">The number of files that stay open between reads.</param>
internal sealed record TableOptions(int BlockBytes = TableBuilder.MaxBlockBytes, int MaxOpenFiles = 1024);
