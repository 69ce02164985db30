namespace OrleansStore.Storage.Databases;

/// <summary>The row that identifies the owner of a database. Each value carries its own checksum.</summary>
/// <param name="Record">The formation record, or null if there is none.</param>
/// <param name="Identity">The identity; null until the store is known.</param>
internal readonly record struct IdentityRow(byte[]? Record, byte[]? Identity);
