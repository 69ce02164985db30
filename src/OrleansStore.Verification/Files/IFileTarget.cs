namespace OrleansStore.Verification.Files;

/// <summary>The files of a store, through one datacenter.</summary>
/// <remarks>Every failure is a <see cref="StoreException"/>. It means that nothing changed, except for <see cref="ErrorCode.OutcomeUnknown"/>.</remarks>
internal interface IFileTarget
{
    /// <summary>Opens the present version of a file, or returns null if there is none.</summary>
    Task<IFileReader?> OpenAsync(string path);

    Task<FileWriteResult> PutAsync(PlannedPut put);

    Task<FileWriteResult> AppendAsync(string path, byte[] bytes);

    Task<FileWriteResult> MoveAsync(string source, string target);

    Task<FileWriteResult> UndeleteAsync(string path, Revision version);

    /// <summary>Deletes a file, and returns whether there was one.</summary>
    Task<bool> DeleteAsync(string path);
}
