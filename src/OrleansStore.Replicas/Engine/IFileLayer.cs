namespace OrleansStore.Service.Engine;

/// <summary>The file system of a process. It is built on this project, so the router only holds it for the requests of that layer.</summary>
internal interface IFileLayer;
