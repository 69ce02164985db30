namespace OrleansStore.Documents.Benchmarks;

/// <summary>One system of the comparison.</summary>
internal interface ISide
{
    Task InsertAsync(User user);

    /// <summary>Does what an operator would do after loading many documents.</summary>
    Task FinishLoadingAsync();

    Task<User?> GetAsync(string id);

    Task<User?> FindByEmailAsync(string email);

    Task<List<User>> ListBestAsync(string team, int limit);

    Task<long> CountAsync(string team);

    /// <summary>Reads a document, and writes it unless it has changed since. After a conflict, it starts again.</summary>
    Task UpdateAsync(string id, Func<User, User> change);

    Task EnqueueAsync(int value);

    /// <summary>Claims each job and then removes it, as two durable steps, until it is stopped.</summary>
    Task WorkAsync(int concurrency, Action onCompleted, CancellationToken stop);
}
