namespace OrleansStore.Service.Engine;

/// <summary>The backups of a process. They are built on this project, so the router only holds them for the requests of that layer.</summary>
internal interface IBackupLayer;
