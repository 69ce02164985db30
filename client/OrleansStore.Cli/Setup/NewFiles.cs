using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Files;

namespace OrleansStore.Cli.Setup;

/// <summary>Collects private files, and then creates all of them or none.</summary>
internal sealed class NewFiles
{
    private readonly OrderedDictionary<string, string> _files = [];

    public void Add(string path, string text) => _files.Add(path, text);

    /// <summary>Returns the text of a file that was added or already exists.</summary>
    public string Read(string path) => _files.TryGetValue(path, out var text) ? text : File.ReadAllText(path);

    /// <summary>Creates the files. They are durable on completion, because data may be encrypted with their keys right afterwards.</summary>
    /// <exception cref="FailureException">One of the files exists.</exception>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public async Task WriteAsync()
    {
        if (_files.Keys.FirstOrDefault(Path.Exists) is { } existing)
        {
            throw new FailureException(new Failure(ExitCode.PreconditionFailed, "exists", $"{existing} already exists. Nothing was written."));
        }

        List<string> created = [];
        try
        {
            foreach (var (path, text) in _files)
            {
                PrivateFile.Create(path, text);
                created.Add(path);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            created.ForEach(File.Delete);
            throw;
        }

        var folders = created.ConvertAll(ParentOf);
        foreach (var folder in folders.Union(folders.Select(ParentOf)))
        {
            await new LocalFileSystem().SyncDirectoryAsync(folder);
        }
    }

    private static string ParentOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path))!;
}
