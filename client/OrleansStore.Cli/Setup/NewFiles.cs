using OrleansStore.Cli.Inputs;
using OrleansStore.Cli.Sessions;
using OrleansStore.Storage.Files;

namespace OrleansStore.Cli.Setup;

/// <summary>Collects private files, and then creates all of them or none.</summary>
internal sealed class NewFiles
{
    private const string NewSuffix = ".new";

    private readonly OrderedDictionary<string, string> _files = [];
    private readonly List<string> _replaced = [];

    public void Add(string path, string text) => _files.Add(path, text);

    /// <summary>Adds a file that takes the place of an existing one, once all others are written.</summary>
    public void Replace(string path, string text)
    {
        Add(path + NewSuffix, text);
        _replaced.Add(path);
    }

    /// <summary>Returns the text of a file that was added or already exists.</summary>
    public string Read(string path) => _files.TryGetValue(path, out var text) ? text : File.ReadAllText(path);

    /// <summary>Creates the files. They are durable on completion, because data may be encrypted with their keys right afterwards.</summary>
    /// <param name="hint">The remedy if one of them exists.</param>
    /// <exception cref="FailureException">One of the files exists.</exception>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public async Task WriteAsync(string? hint)
    {
        if (_files.Keys.FirstOrDefault(Path.Exists) is { } existing)
        {
            throw new FailureException(new Failure(ExitCode.PreconditionFailed, "exists", $"{existing} already exists. Nothing was written.", hint));
        }

        List<string> created = [];
        try
        {
            foreach (var (path, text) in _files)
            {
                PrivateFile.Create(path, text);
                created.Add(path);
            }

            _replaced.ForEach(static path => File.Move(path + NewSuffix, path, overwrite: true));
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
