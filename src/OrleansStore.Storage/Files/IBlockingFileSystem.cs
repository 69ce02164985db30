namespace OrleansStore.Storage.Files;

/// <summary>A file system that can also read synchronously. Tables need that, because the state machine does not await.</summary>
internal interface IBlockingFileSystem : IFileSystem
{
    /// <summary>Opens a file for reading.</summary>
    /// <exception cref="FileNotFoundException">It does not exist.</exception>
    IBlockingFile OpenBlocking(string path);
}
